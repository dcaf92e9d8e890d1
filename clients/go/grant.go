package incumbent

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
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

	stopMargin     time.Duration // How long before the deadline the work is told to stop.
	working        atomic.Bool
	overrunWarning *sync.Once // Shared by all grants of a term.

	mutex    sync.Mutex
	sentAt   time.Time
	validFor time.Duration // Counts from sentAt.
}

// Value lets Remaining find the grant through derived contexts.
func (g *grant) Value(key any) any {
	if key == (remainingKey{}) {
		return g.remaining
	}
	return g.Context.Value(key)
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

func (g *grant) remaining() time.Duration {
	if !g.working.Load() {
		return 0 // The instance may already have released the term.
	}
	return max(g.untilDeadline(), 0)
}

func (g *grant) untilStop() time.Duration {
	return g.untilDeadline() - g.stopMargin
}

// untilDeadline reads the clock, and cancels the context if the stop is due.
func (g *grant) untilDeadline() time.Duration {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	// Go's monotonic clock does not count suspension. Round(0) selects the wall clock, which does.
	now := time.Now()
	remaining := g.validFor - max(now.Sub(g.sentAt), now.Round(0).Sub(g.sentAt.Round(0)))
	if remaining <= g.stopMargin {
		g.cancel()
	}
	return remaining
}

// checkDeadline cancels the context if the stop is due, and warns if the work has missed the deadline.
func (g *grant) checkDeadline() {
	if g.untilDeadline() <= 0 && g.working.Load() {
		g.overrunWarning.Do(func() {
			slog.Warn("the work did not stop by its deadline; another replica may be active", "term", g.term.Number)
		})
	}
}

// renew replaces the deadline. A stop that is already due is not taken back.
func (g *grant) renew(sentAt time.Time, validFor time.Duration) {
	g.checkDeadline()
	g.mutex.Lock()
	g.sentAt, g.validFor = sentAt, validFor
	g.mutex.Unlock()
	g.checkDeadline()
}

func (g *grant) call(work WorkE) error {
	g.working.Store(true)
	err := work(g, g.term)
	// After a process pause, the work can return before watchClock runs again.
	g.checkDeadline()
	g.working.Store(false)
	return err
}

// watchClock returns when the work has ended.
func (g *grant) watchClock() {
	for g.Err() == nil {
		sleep(g.Context, min(g.untilStop(), maxWait))
	}
	for {
		select {
		case <-g.ended:
			return
		case <-time.After(maxWait):
			g.checkDeadline()
		}
	}
}

// sleep returns early if the context is canceled.
func sleep(ctx context.Context, duration time.Duration) {
	timer := time.NewTimer(duration)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}
