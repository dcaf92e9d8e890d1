// Package incumbent runs work in only one replica of an application, by attaching a session to the Incumbent instance
// next to it.
//
//	err := incumbent.RunE(ctx, "", func(ctx context.Context, term incumbent.Term) error {
//		for ctx.Err() == nil {
//			if err := placeOrders(ctx, term.Number); err != nil {
//				return err
//			}
//		}
//		return nil
//	})
package incumbent

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"
)

const (
	socketVariable = "INCUMBENT_APPLICATION_SOCKET"
	maxPathBytes   = 107
	reconnectDelay = 100 * time.Millisecond
)

// Work runs while this process is the active one. Its context is canceled when it must stop. Returning confirms the
// stop, so it must first wait for any goroutines that it has started.
type Work func(ctx context.Context, term Term)

// WorkE is like Work, but can fail. An error gives up the term, so that another replica can take over. It does not
// count as a failure if the context was already canceled.
type WorkE func(ctx context.Context, term Term) error

// Run is like RunE, for work that cannot fail.
func Run(ctx context.Context, path string, work Work) error {
	if work == nil {
		return RunE(ctx, path, nil)
	}
	return RunE(ctx, path, func(ctx context.Context, term Term) error {
		work(ctx, term)
		return nil
	})
}

// RunE attaches to the instance that listens on the socket, and calls work whenever this process becomes the active
// one. Calls never overlap. An empty path selects the environment variable INCUMBENT_APPLICATION_SOCKET.
//
// RunE blocks until ctx is canceled. It then stops the work, waits for it, detaches and returns nil. Errors of the work
// are logged and reported to the instance, and the process remains a candidate. Connection errors stop the work and are
// logged, and RunE reconnects. It returns an error only for invalid arguments or environment variables.
//
// If INCUMBENT_APPLICATION_ALWAYS_ACTIVE is true, RunE needs no instance and runs the work under term 0. This mode is
// for development, and cannot be combined with a socket.
func RunE(ctx context.Context, path string, work WorkE) error {
	if path == "" {
		path = os.Getenv(socketVariable)
	}
	alwaysActive, err := alwaysActiveEnabled(path)
	switch {
	case err != nil:
		return err
	case path == "" && !alwaysActive:
		return errors.New("incumbent: no session socket is configured: pass its path, or set " + socketVariable)
	case len(path) > maxPathBytes:
		return fmt.Errorf("incumbent: the socket path %s is longer than %d bytes: use a shorter one", path, maxPathBytes)
	case work == nil:
		return errors.New("incumbent: work is nil")
	case alwaysActive:
		runAlwaysActive(ctx, work)
	default:
		runSessions(ctx, path, work)
	}
	return nil
}

// runSessions reconnects until ctx is canceled.
func runSessions(ctx context.Context, path string, work WorkE) {
	unregister := registerSocket(path)
	defer unregister()
	causes := outageCauses{}
	for ctx.Err() == nil {
		s := session{ctx: ctx, work: work}
		s.run(path, func(err error) {
			if s.established {
				clear(causes)
			}
			causes.logIfNew(path, err)
		})
		delay := reconnectDelay
		if s.failed {
			delay = restartInterval
		}
		sleep(ctx, delay)
	}
}
