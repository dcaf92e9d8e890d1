package incumbent

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"sync"
)

// Limits the log and the memory if a peer sends a different invalid message each time.
const maxOutageCauses = 16

// outageCauses holds the connection errors that were logged since the last working session.
type outageCauses map[string]bool

func (c outageCauses) logIfNew(path string, err error) {
	if cause := err.Error(); !c[cause] && len(c) < maxOutageCauses {
		c[cause] = true
		slog.Warn("no session with the Incumbent instance; retrying", "socket", path, "error", err)
	}
}

var (
	socketsMutex sync.Mutex
	socketUsers  = map[string]int{}
)

// registerSocket warns if another call of RunE is using the socket.
func registerSocket(path string) (unregister func()) {
	key := canonicalPath(path)
	if addSocketUsers(key, 1) > 1 {
		slog.Warn("this process already has a session on the socket, and only one of them will work at a time; "+
			"run all loops under one term, or use a separate group for independent work", "socket", path)
	}
	return func() { addSocketUsers(key, -1) }
}

func addSocketUsers(key string, delta int) int {
	socketsMutex.Lock()
	defer socketsMutex.Unlock()
	socketUsers[key] += delta
	if socketUsers[key] == 0 {
		delete(socketUsers, key)
	}
	return socketUsers[key]
}

// canonicalPath resolves only the directory, because the socket may not exist yet.
func canonicalPath(path string) string {
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	if directory, err := filepath.EvalSymlinks(filepath.Dir(path)); err == nil {
		return filepath.Join(directory, filepath.Base(path))
	}
	return path
}

// logStopError logs the result of work that was told to stop, unless it only reports the cancellation.
func logStopError(term Term, err error) {
	if err != nil && !errors.Is(err, context.Canceled) {
		slog.Warn("the work returned an error while it was stopping", "term", term.Number, "error", err)
	}
}
