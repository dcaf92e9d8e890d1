package incumbent

import (
	"context"
	"time"
)

const defaultGroup = "default"

// Term is the permission to work.
type Term struct {
	// Number is the fencing token. It increases whenever another session becomes the active one.
	Number int64
	// Group is the election group, which a fenced transaction needs.
	Group string
}

// remainingKey is the context key of a func() time.Duration. A field in Term would break unkeyed literals and ==.
type remainingKey struct{}

// Remaining returns the time until the deadline by which the work must have ended. Each renewal moves the deadline.
// The context is canceled before the deadline, so the result also tells how long the cleanup may take.
//
// ctx is the work's context, or is derived from it. The result is 0 for any other context, after the deadline, and
// after the work has returned.
func Remaining(ctx context.Context) time.Duration {
	if remaining, ok := ctx.Value(remainingKey{}).(func() time.Duration); ok {
		return remaining()
	}
	return 0
}

// NewTestTerm returns the arguments with which a unit test can call its work, without an instance. The group is
// "default". Cancel the parent to tell the work to stop. Remaining always returns the given duration, so that the
// test does not depend on the clock.
func NewTestTerm(parent context.Context, number int64, remaining time.Duration) (context.Context, Term) {
	ctx := context.WithValue(parent, remainingKey{}, func() time.Duration { return max(remaining, 0) })
	return ctx, Term{Number: number, Group: defaultGroup}
}
