package faults

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// tools/test --faults asks for the long form.
var long = os.Getenv("WRIT_FAULTS") == "long"

// What may happen to a service and its database, while clients go on.
var faults = []struct {
	name   string
	happen func(h *history, s *service)
}{
	{"its connections to PostgreSQL are cut", func(_ *history, s *service) {
		if s.gate != nil {
			s.gate.cutAll()
		}
	}},
	{"PostgreSQL ends its sessions", func(h *history, s *service) {
		s.database.query(h.t, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()")
	}},
	{"PostgreSQL is killed", func(h *history, s *service) {
		if s.gate == nil { // Others use the one of WRIT_TEST_POSTGRES.
			postmaster, _ := strconv.Atoi(s.database.query(h.t, "SELECT split_part(pg_read_file('postmaster.pid'), E'\\n', 1)"))
			syscall.Kill(postmaster, syscall.SIGKILL)
		}
	}},
	{"it is killed", func(_ *history, s *service) { s.killAndRestart() }},
	{"it is stopped for a while", func(h *history, s *service) {
		h.whileOthersGoOn(func() { s.signal(syscall.SIGSTOP) }, func() { s.signal(syscall.SIGCONT) })
	}},
	{"answers of PostgreSQL come late", func(h *history, s *service) {
		// A condition about the others is no longer true. They may wait for a lock that one half holds:
		// then the other half is stopped instead.
		half := 0
		if s.gate != nil {
			h.whileOthersGoOn(func() { half = 1 - half; s.gate.held[half].Lock() }, func() { s.gate.held[half].Unlock() })
		}
	}},
}

func TestLinearizabilityOfOneService(t *testing.T) {
	rounds(t, "", func(t *testing.T, round int) { newHistory(t, round, newService(t, newDatabase(t))).tryFaults() })
}

func TestLinearizabilityOfTwoServices(t *testing.T) {
	rounds(t, "", func(t *testing.T, round int) {
		database := newDatabase(t)
		newHistory(t, round, newService(t, database), newService(t, database)).tryFaults()
	})
}

func TestLinearizabilityOfReadsFromTheTable(t *testing.T) {
	rounds(t, "", func(t *testing.T, round int) {
		database := newDatabase(t)
		newHistory(t, round, newService(t, database, "--read-from", "table"), newService(t, database, "--read-from", "table")).tryFaults()
	})
}

// While a service is upgraded, the released program works beside this one, on a database that either may have begun.
func TestLinearizabilityBesideAnotherProgram(t *testing.T) {
	other := os.Getenv("WRIT_OTHER_PROGRAM")
	if other == "" {
		t.Skip("WRIT_OTHER_PROGRAM names none")
	}
	rounds(t, "", func(t *testing.T, round int) {
		database := newDatabase(t)
		programs := []string{os.Getenv("WRIT_PROGRAM"), other}
		first := newServiceOf(t, programs[round%2], database)
		newHistory(t, round, first, newServiceOf(t, programs[1-round%2], database)).tryFaults()
	})
}

// Nobody else writes to a private PostgreSQL, so its service may answer reads without asking it.
func TestLinearizabilityOfAPrivateDatabase(t *testing.T) {
	rounds(t, "", func(t *testing.T, round int) { newHistory(t, round, newPrivateService(t)).tryFaults() })
}

// rounds runs a test once, or many times in the long form: small histories are checked sooner than a large one.
func rounds(t *testing.T, name string, test func(t *testing.T, round int)) {
	count := 1
	if long {
		count = stride
	}
	for round := range count {
		t.Run(strings.TrimSpace(fmt.Sprintf("%s round %d", name, round)), func(t *testing.T) { test(t, round) })
	}
}

// tryFaults lets each happen to one of the services, in the next round to the next one.
func (h *history) tryFaults() {
	h.run(8, func() {
		for i, fault := range faults {
			service := h.services[(i+h.seed)%len(h.services)]
			fault.happen(h, service)
			waitFor(h.t, "the service writes again after "+fault.name, more(&service.accepted, 25))
		}
	})
	h.t.Logf("%d calls, %d writes accepted, %d calls without an answer", len(h.calls), h.accepted.Load(), h.unanswered.Load())
	h.check()
}

// more says whether a count has grown by so much since.
func more(count *atomic.Int64, by int64) func() bool {
	goal := count.Load() + by
	return func() bool { return count.Load() >= goal }
}

// whileOthersGoOn keeps a process stopped until clients have timed out, the other service has moved
// the log, and clients have asked again. If the stopped process holds the log's lock, it runs for a
// moment and is stopped again.
func (h *history) whileOthersGoOn(stop, resume func()) {
	limit := 100 * time.Millisecond
	waitFor(h.t, "others go on", func() bool {
		waitFor(h.t, "writes go on", more(&h.accepted, 20))
		limit += 100 * time.Millisecond
		othersWrite := func() bool { return len(h.services) == 1 || within(limit, more(&h.accepted, 30)) }
		stop()
		defer resume()
		return othersWrite() && within(limit+patience, more(&h.unanswered, 5)) && othersWrite()
	})
}
