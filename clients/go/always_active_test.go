package incumbent

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"
)

func TestAlwaysActiveRestartsWorkOncePerSecond(t *testing.T) {
	f := newFixture(t)
	t.Setenv(alwaysActiveVariable, "True")
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	results, previous, start := []error{errors.New("out of order"), nil}, canceledContext(), time.Now()

	err := RunE(ctx, "", func(ctx context.Context, term Term) (result error) {
		f.equal(term, Term{0, "default"})
		f.equal(Remaining(ctx), 24*time.Hour)
		f.equal(previous.Err(), context.Canceled)
		f.equal(Remaining(previous), time.Duration(0))
		if len(results) == 0 {
			cancel()
			return ctx.Err()
		}
		previous, result, results = ctx, results[0], results[1:]
		return result
	})

	f.equal(err, nil)
	f.equal(time.Since(start) >= 2*time.Second, true)
	f.expectLog("always-active mode is on", 1)
	f.expectLog("error=", 1)
}

func TestAlwaysActiveMustBeExplicitAndExcludesASocket(t *testing.T) {
	f := newFixture(t)
	conflict := []string{"unset " + alwaysActiveVariable, socketVariable, f.socket}
	for _, test := range []struct {
		mode, argument, variable string
		want                     []string
	}{
		{"", "", "", []string{"no session socket"}},
		{"FALSE", "", "", []string{"no session socket"}},
		{"1", f.socket, "", []string{alwaysActiveVariable, "true or false", `"1"`}},
		{"true", f.socket, "", conflict},
		{"true", "", f.socket, conflict},
	} {
		t.Setenv(alwaysActiveVariable, test.mode)
		t.Setenv(socketVariable, test.variable)
		err := RunE(canceledContext(), test.argument, awaitStop)
		for _, want := range test.want {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%+v: got %v", test, err)
			}
		}
	}
}
