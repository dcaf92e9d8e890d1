package incumbent

import "context"

// WithCancel is like context.WithCancel, but the result reads the clock whenever the work's context does. It is
// therefore correct right after a process pause, when an ordinary derived context has not been canceled yet.
func WithCancel(work context.Context) (context.Context, context.CancelFunc) {
	derived, cancel := context.WithCancel(work)
	return &checkedContext{derived, work}, cancel
}

// checkedContext asks its parent first. A parent whose stop is due then cancels itself and its children.
type checkedContext struct {
	context.Context
	parent context.Context
}

func (c *checkedContext) Err() error {
	_ = c.parent.Err()
	return c.Context.Err()
}

func (c *checkedContext) Done() <-chan struct{} {
	_ = c.parent.Err()
	return c.Context.Done()
}
