// Keeps a note for each task, and removes it before the task goes. It uses parts that the example
// for users leaves out: leader election, adoption, finalizers, a cache of untyped objects, and both
// event recorders. Nothing in it is specific to Writ.
package main

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/tools/record"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

const (
	finalizer = "acme.example/cleanup" // of the definition
	own       = "acme.example/keeper"  // which this program adds
)

type keeper struct {
	client.Client
	events events.EventRecorder
	legacy record.EventRecorder
}

func newObject(kind string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{"apiVersion": "acme.example/v1", "kind": kind}}
}

func (k keeper) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	task := newObject("Task")
	if err := k.Get(ctx, request.NamespacedName, task); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	note := newObject("Note")
	note.SetNamespace(task.GetNamespace())
	note.SetName(task.GetName())
	if task.GetDeletionTimestamp() != nil {
		if err := k.Delete(ctx, note); client.IgnoreNotFound(err) != nil {
			return ctrl.Result{}, err
		}
		controllerutil.RemoveFinalizer(task, finalizer)
		controllerutil.RemoveFinalizer(task, own)
		return ctrl.Result{}, client.IgnoreNotFound(k.Update(ctx, task))
	}
	if controllerutil.AddFinalizer(task, own) {
		return ctrl.Result{}, k.Update(ctx, task)
	}
	_, err := controllerutil.CreateOrUpdate(ctx, k.Client, note, func() error {
		note.Object["spec"] = map[string]any{"topic": "the task " + task.GetName()}
		return controllerutil.SetControllerReference(task, note, k.Scheme())
	})
	k.events.Eventf(task, note, "Normal", "Kept", "Keep", "the task has its note")
	k.legacy.Event(task, "Normal", "Seen", "the task was reconciled")
	return ctrl.Result{}, err
}

func check(err error) {
	if err != nil {
		klog.Fatal(err)
	}
}

func main() {
	ctrl.SetLogger(klog.Background())
	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		Metrics:                       server.Options{BindAddress: "0"},
		Client:                        client.Options{Cache: &client.CacheOptions{Unstructured: true}},
		LeaderElection:                true,
		LeaderElectionID:              "keeper",
		LeaderElectionNamespace:       "v1:kept",
		LeaderElectionReleaseOnCancel: true,
	})
	check(err)
	check(ctrl.NewControllerManagedBy(manager).For(newObject("Task")).Owns(newObject("Note")).
		Complete(keeper{manager.GetClient(), manager.GetEventRecorder("keeper"), manager.GetEventRecorderFor("keeper")}))
	check(manager.Start(ctrl.SetupSignalHandler()))
}
