package faults

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// A service is a process of `writ serve`, and the next one in its place when it was killed.
type service struct {
	t         *testing.T
	program   string
	arguments []string
	database  database
	gate      *gate        // nil before a private PostgreSQL
	accepted  atomic.Int64 // writes

	mutex   sync.Mutex
	process *exec.Cmd
	url     string
	log     *lockedBuffer
}

type lockedBuffer struct {
	mutex sync.Mutex
	bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return b.Buffer.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return b.Buffer.String()
}

// newService starts one behind a gate of its own.
func newService(t *testing.T, database database, arguments ...string) *service {
	return newServiceOf(t, os.Getenv("WRIT_PROGRAM"), database, arguments...)
}

func newServiceOf(t *testing.T, program string, database database, arguments ...string) *service {
	gate := newGate(t)
	s := &service{t: t, program: program, database: database, gate: gate, arguments: append(definitions(t, program), "--data-dir", t.TempDir(),
		"--migrate-url", string(database), "--database-url", string(database.with("user=writ_app port=5432 host="+gate.directory)))}
	s.arguments = append(s.arguments, arguments...)
	s.start()
	t.Cleanup(s.stop)
	return s
}

// newPrivateService starts one with a PostgreSQL of its own.
func newPrivateService(t *testing.T) *service {
	data, program := t.TempDir(), os.Getenv("WRIT_PROGRAM")
	s := &service{t: t, program: program, arguments: append(definitions(t, program), "--data-dir", data)}
	s.start()
	note, _ := os.ReadFile(data + "/POSTGRES")
	s.database = database(regexp.MustCompile(`(?m)^connect: psql '(.*)'$`).FindSubmatch(note)[1])
	t.Cleanup(func() {
		s.stop()
		// Beside the data directory when root runs the service.
		if cluster := string(regexp.MustCompile(`(?m)^cluster: (.*)$`).FindSubmatch(note)[1]); filepath.IsAbs(cluster) {
			os.RemoveAll(cluster)
		}
	})
	return s
}

// writ is the program under test with these arguments, without settings from the environment.
func writ(arguments ...string) *exec.Cmd { return run(os.Getenv("WRIT_PROGRAM"), arguments...) }

func run(program string, arguments ...string) *exec.Cmd {
	command := exec.Command(program, arguments...)
	for _, variable := range os.Environ() {
		if !strings.HasPrefix(variable, "PG") && !strings.HasPrefix(variable, "WRIT_") {
			command.Env = append(command.Env, variable)
		}
	}
	return command
}

func (s *service) start() {
	s.t.Helper()
	process := run(s.program, append([]string{"serve", "--listen", "127.0.0.1:0", "--log-level", "warn"}, s.arguments...)...)
	log := &lockedBuffer{}
	process.Stderr = log
	process.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM, Setpgid: true}
	if err := process.Start(); err != nil {
		s.t.Fatal(err)
	}
	serving := regexp.MustCompile(`serving (http://\S+:\d+)\n`)
	var found []string
	if !within(time.Minute, func() bool {
		found = serving.FindStringSubmatch(log.String())
		return found != nil
	}) {
		s.t.Fatalf("the service does not start: %s", log)
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.process, s.url, s.log = process, found[1], log
}

func (s *service) address() string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.url
}

func (s *service) signal(signal syscall.Signal) {
	if err := s.process.Process.Signal(signal); err != nil {
		s.t.Error(err)
	}
}

func (s *service) stop() {
	s.signal(syscall.SIGTERM)
	defer time.AfterFunc(time.Minute, func() { s.signal(syscall.SIGKILL) }).Stop()
	if err := s.process.Wait(); err != nil {
		s.t.Errorf("the service ended with %v: %s", err, s.log)
	}
	if s.t.Failed() {
		s.t.Logf("the service said: %s", s.log)
	}
}

func (s *service) killAndRestart() {
	s.signal(syscall.SIGKILL)
	s.process.Wait()
	s.start()
}

// waitFor fails the test when a condition does not come true in time.
func waitFor(t *testing.T, what string, condition func() bool) {
	t.Helper()
	if !within(30*time.Second, condition) {
		t.Fatalf("not in time: %s", what)
	}
}

func within(limit time.Duration, condition func() bool) bool {
	for deadline := time.Now().Add(limit); !condition(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			return false
		}
	}
	return true
}
