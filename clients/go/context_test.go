package incumbent

import (
	"context"
	"testing"
	"time"
)

func TestWithCancelSeesAPauseBeforeAnyTimerFires(t *testing.T) {
	work := &grant{sentAt: time.Now(), validFor: time.Hour}
	work.Context, work.cancel = context.WithCancel(context.Background())
	derived, cancel := WithCancel(work)
	defer cancel()
	if derived.Err() != nil {
		t.Fatal("the context is canceled before its deadline")
	}

	work.sentAt = work.sentAt.Add(-2 * time.Hour)

	if derived.Err() == nil {
		t.Error("the context is still active after its deadline")
	}
}
