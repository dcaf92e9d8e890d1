package incumbent

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync/atomic"
	"time"
)

const (
	alwaysActiveVariable = "INCUMBENT_APPLICATION_ALWAYS_ACTIVE"
	// There is no deadline. The largest duration would overflow in the application's arithmetic.
	alwaysActiveRemaining = 24 * time.Hour
)

// alwaysActiveEnabled rejects the mode if there is a socket, so that a variable that leaks into production cannot make
// every replica active.
func alwaysActiveEnabled(socket string) (bool, error) {
	value := os.Getenv(alwaysActiveVariable)
	switch {
	case value == "", strings.EqualFold(value, "false"):
		return false, nil
	case !strings.EqualFold(value, "true"):
		return false, fmt.Errorf("incumbent: %s must be true or false, but it is %q", alwaysActiveVariable, value)
	case socket != "":
		return false, fmt.Errorf("incumbent: %[1]s is true, but the socket %[2]s is also configured: "+
			"unset %[1]s to take part in the election, or pass an empty path and unset %[3]s for development",
			alwaysActiveVariable, socket, socketVariable)
	}
	return true, nil
}

func runAlwaysActive(ctx context.Context, work WorkE) {
	slog.Warn("always-active mode is on, so the work runs without an election; never use it in production",
		"variable", alwaysActiveVariable)
	// The number is lower than any real fencing token.
	term := Term{Number: 0, Group: defaultGroup}
	for ctx.Err() == nil {
		restartAt := time.Now().Add(restartInterval)
		if err := callWithoutDeadline(ctx, term, work); ctx.Err() != nil {
			logStopError(term, err)
		} else if err != nil {
			slog.Error("the work failed; restarting it", "term", term.Number, "error", err)
		}
		sleep(ctx, time.Until(restartAt))
	}
}

// callWithoutDeadline ends the work's context when the work returns, as a session does.
func callWithoutDeadline(parent context.Context, term Term, work WorkE) error {
	var remaining atomic.Int64
	remaining.Store(int64(alwaysActiveRemaining))
	ctx, cancel := context.WithCancel(parent)
	defer cancel()
	defer remaining.Store(0)
	return work(context.WithValue(ctx, remainingKey{}, func() time.Duration {
		return time.Duration(remaining.Load())
	}), term)
}
