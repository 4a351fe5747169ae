package faults

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// A node is the place of one PostgreSQL server: its socket directory.
type node struct {
	t         *testing.T
	directory string
	frozen    []string // process ids
}

func asPostgres(t *testing.T, arguments ...string) string {
	t.Helper()
	if os.Geteuid() == 0 {
		arguments = append([]string{"setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"}, arguments...)
	}
	command := exec.Command(arguments[0], arguments[1:]...)
	command.Dir = "/"
	out, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %v: %s", arguments, err, out)
	}
	return strings.TrimSpace(string(out))
}

func newNode(t *testing.T) *node {
	n := &node{t: t, directory: asPostgres(t, "mktemp", "-d", "/tmp/writ_node_XXXXXX")}
	t.Cleanup(func() {
		n.stop("immediate")
		os.RemoveAll(n.directory)
	})
	return n
}

func (n *node) database() database { return database("user=admin dbname=postgres host=" + n.directory) }

func (n *node) run(program string, arguments ...string) {
	installed, _ := filepath.Glob("/usr/lib/postgresql/*/bin/" + program)
	asPostgres(n.t, append([]string{installed[len(installed)-1], "-D", n.directory + "/data"}, arguments...)...)
}

func (n *node) start() {
	n.run("pg_ctl", "start", "-l", n.directory+"/log", "-o", "-F -h '' -B 16MB -c synchronous_standby_names='*' -c wal_keep_size=64MB -k "+n.directory)
}

func (n *node) stop(mode string) {
	// A frozen primary must not serve again: the shutdown signal is pending when it continues.
	if n.frozen != nil {
		n.signal(syscall.SIGQUIT)
		n.signal(syscall.SIGCONT)
		n.frozen = nil
		waitFor(n.t, "the old primary ends", func() bool { return n.postmaster() == "" })
	}
	if n.postmaster() != "" {
		n.run("pg_ctl", "stop", "-m", mode)
	}
}

func (n *node) postmaster() string {
	file, _ := os.ReadFile(n.directory + "/data/postmaster.pid")
	pid, _, _ := strings.Cut(string(file), "\n")
	return pid
}

func (n *node) signal(signal syscall.Signal) {
	for _, text := range n.frozen {
		if pid, err := strconv.Atoi(text); err == nil {
			syscall.Kill(pid, signal)
		}
	}
}

// hasStatus reports whether a line of /proc/PID/status begins with prefix.
func hasStatus(pid, prefix string) bool {
	status, _ := os.ReadFile("/proc/" + pid + "/status")
	return strings.Contains(string(status), "\n"+prefix)
}

// freeze stops the postmaster first, so that it forks no backend after its children are listed.
func (n *node) freeze() {
	postmaster := n.postmaster()
	n.frozen = []string{postmaster}
	n.signal(syscall.SIGSTOP)
	waitFor(n.t, "the postmaster stops", func() bool { return hasStatus(postmaster, "State:\tT") })
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, path := range processes {
		if pid := filepath.Base(path); hasStatus(pid, "PPid:\t"+postmaster+"\n") {
			n.frozen = append(n.frozen, pid)
		}
	}
	n.signal(syscall.SIGSTOP)
}

func (n *node) follow(primary *node) {
	os.RemoveAll(n.directory + "/data")
	n.run("pg_basebackup", "-R", "--no-sync", "--no-manifest", "-c", "fast", "-d", string(primary.database()))
	n.start()
}

// unreplicated makes commits visible on the primary alone while clients go on, and then loses them.
func unreplicated(interrupt string) func(primary, standby *node) {
	return func(primary, standby *node) {
		standby.stop("immediate")
		for range 5 {
			waitFor(primary.t, "a commit waits for the standby", func() bool {
				time.Sleep(patience / 2)
				return primary.database().query(primary.t, "SELECT "+interrupt+"(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'") != ""
			})
		}
		primary.stop("immediate")
		standby.start()
	}
}

var failures = []struct {
	name   string
	happen func(primary, standby *node)
}{
	{"canceled commits", unreplicated("pg_cancel_backend")},
	{"a hang", func(primary, _ *node) { primary.freeze() }},
	{"terminated commits", unreplicated("pg_terminate_backend")},
	{"a crash", func(primary, _ *node) { primary.stop("immediate") }},
	{"a switchover", func(primary, _ *node) { primary.stop("fast") }},
}

// Two servers, one in each read mode, follow a primary that moves between three hosts.
func TestFailover(t *testing.T) {
	primary, standby, spare := newNode(t), newNode(t), newNode(t)
	primary.run("initdb", "-U", "admin", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync", "--wal-segsize=1")
	primary.start()
	standby.follow(primary)
	url := string(primary.database()) + "," + standby.directory + "," + spare.directory
	var services []*service
	for _, source := range []string{"memory", "table"} {
		s := &service{t: t, program: os.Getenv("WRIT_PROGRAM")}
		s.arguments = append(definitions(t, s.program), "--data-dir", t.TempDir(), "--database-url", url, "--read-from", source)
		s.start()
		t.Cleanup(s.stop)
		services = append(services, s)
	}
	failovers := 3
	if long {
		failovers = 20
	}
	h := newHistory(t, 0, services...)
	h.run(6, func() {
		for i := range failovers {
			waitFor(t, "writes go on", more(&h.accepted, 20))
			failure := failures[i%len(failures)]
			failure.happen(primary, standby)
			standby.run("pg_ctl", "promote")
			promoted := time.Now()
			spare.follow(standby)
			for _, s := range services {
				waitFor(t, "writes resume after "+failure.name, more(&s.accepted, 1))
			}
			t.Logf("%s: both servers write %.1f s after the promotion", failure.name, time.Since(promoted).Seconds())
			primary.stop("immediate")
			primary, standby, spare = standby, spare, primary
		}
	})
	t.Logf("%d calls, %d writes accepted, %d calls without a response", len(h.calls), h.accepted.Load(), h.unanswered.Load())
	h.check()
}
