package incumbent

import (
	"bufio"
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// fixture captures the log and provides a socket path. A wait that never ends is caught by the timeout of go test.
type fixture struct {
	*testing.T
	socket  string
	changed *sync.Cond
	log     strings.Builder
}

func newFixture(t *testing.T) *fixture {
	t.Setenv(socketVariable, "")
	t.Setenv(alwaysActiveVariable, "")
	directory, err := os.MkdirTemp("", "go") // t.TempDir can be too long for a socket.
	f := &fixture{T: t, socket: filepath.Join(directory, "s"), changed: sync.NewCond(new(sync.Mutex))}
	f.equal(err, nil)
	t.Cleanup(func() { os.RemoveAll(directory) })
	slog.SetDefault(slog.New(slog.NewTextHandler(f, nil)))
	return f
}

func (f *fixture) Write(line []byte) (int, error) {
	f.changed.L.Lock()
	defer f.changed.L.Unlock()
	f.changed.Broadcast()
	return f.log.Write(line)
}

// expectLog waits until the text has been logged that many times, and fails if it was logged more often.
func (f *fixture) expectLog(text string, times int) {
	f.Helper()
	f.changed.L.Lock()
	defer f.changed.L.Unlock()
	for strings.Count(f.log.String(), text) < times {
		f.changed.Wait()
	}
	f.equal(strings.Count(f.log.String(), text), times)
}

func (f *fixture) equal(got, want any) {
	f.Helper()
	if got != want {
		f.Fatalf("got %v, want %v", got, want)
	}
}

// run calls RunE in the background. The returned function stops it and waits for it.
func (f *fixture) run(path string, work WorkE) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	result := make(chan error)
	go func() { result <- RunE(ctx, path, work) }()
	return func() {
		cancel()
		f.equal(<-result, nil)
	}
}

func (f *fixture) listen() net.Listener {
	listener, err := net.Listen("unix", f.socket)
	f.equal(err, nil)
	f.Cleanup(func() { listener.Close() })
	return listener
}

// peer is the instance's end of a connection.
type peer struct {
	net.Conn
	requests *bufio.Scanner
}

func (f *fixture) accept(listener net.Listener) peer {
	connection, err := listener.Accept()
	f.equal(err, nil)
	f.Cleanup(func() { connection.Close() })
	return peer{connection, bufio.NewScanner(connection)}
}

// respond reads one request for each response.
func (p peer) respond(responses ...string) {
	for _, response := range responses {
		p.requests.Scan()
		fmt.Fprintln(p, response)
	}
}

func awaitStop(ctx context.Context, _ Term) error {
	<-ctx.Done()
	return nil
}

func canceledContext() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}
