package incumbent

import (
	"context"
	"sync"
	"time"
)

// Timers do not count suspension, so the clock is checked at least this often.
const maxWait = 250 * time.Millisecond

// grant is the context of one call of the work. It cancels itself in time, whatever the connection does.
type grant struct {
	context.Context
	cancel context.CancelFunc
	term   Term
	ended  chan struct{} // Closed when the work has returned.
	failed bool          // Valid once ended is closed.

	mutex     sync.Mutex
	sentAt    time.Time
	stopAfter time.Duration // Counts from sentAt.
}

func newGrant(parent context.Context, term Term, sentAt time.Time, stopAfter time.Duration) *grant {
	ctx, cancel := context.WithCancel(parent)
	return &grant{
		Context: ctx, cancel: cancel, term: term, ended: make(chan struct{}), sentAt: sentAt, stopAfter: stopAfter,
	}
}

// Err reads the clock, so that it is correct right after a process pause, before any timer has fired.
func (g *grant) Err() error {
	g.untilStop()
	return g.Context.Err()
}

// Done reads the clock, like Err.
func (g *grant) Done() <-chan struct{} {
	g.untilStop()
	return g.Context.Done()
}

// untilStop returns how long the work may continue, and cancels the context if that time is over.
func (g *grant) untilStop() time.Duration {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	// Go's monotonic clock does not count suspension. Round(0) selects the wall clock, which does.
	now := time.Now()
	remaining := g.stopAfter - max(now.Sub(g.sentAt), now.Round(0).Sub(g.sentAt.Round(0)))
	if remaining <= 0 {
		g.cancel()
	}
	return remaining
}

// renew replaces the time of the stop. A stop that is already due is not taken back.
func (g *grant) renew(sentAt time.Time, stopAfter time.Duration) {
	g.untilStop()
	g.mutex.Lock()
	g.sentAt, g.stopAfter = sentAt, stopAfter
	g.mutex.Unlock()
	g.untilStop()
}

func (g *grant) watchClock() {
	for g.Err() == nil {
		g.sleep(min(g.untilStop(), maxWait))
	}
}

// sleep returns early if the context is canceled.
func (g *grant) sleep(duration time.Duration) {
	timer := time.NewTimer(duration)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-g.Context.Done():
	}
}
