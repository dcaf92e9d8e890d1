package incumbent

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"
)

const attached = "ATTACHED 1 600000 orders failures"

func TestWarnsOnlyAboutConcurrentSessionsOnTheSameSocket(t *testing.T) {
	f := newFixture(t)
	link := filepath.Join(filepath.Dir(f.socket), "link")
	f.equal(os.Symlink(".", link), nil)
	f.run(f.socket, awaitStop)()
	defer f.run(f.socket, awaitStop)()
	f.accept(f.listen())
	f.run(f.socket+"2", awaitStop)()
	f.expectLog("only one of them", 0)

	f.run(filepath.Join(link, "s"), awaitStop)()

	f.expectLog("only one of them", 1)
}

func TestLogsEachCauseOncePerOutage(t *testing.T) {
	f := newFixture(t)
	defer f.run(f.socket, awaitStop)()
	f.expectLog("no such file", 1)
	listener := f.listen()

	for _, cause := range []string{"first cause", "second cause", "first cause", "second cause"} {
		f.accept(listener).respond("ERROR " + cause)
	}
	recovered := f.accept(listener)
	f.expectLog("first cause", 1)
	f.expectLog("second cause", 1)

	recovered.respond(attached, "WAIT\nWAKE", "ERROR first cause")
	f.expectLog("first cause", 2)
}

func TestLimitsTheCausesOfAnOutage(t *testing.T) {
	f := newFixture(t)
	causes := outageCauses{}
	for i := range 100 {
		causes.logIfNew(f.socket, fmt.Errorf("cause %d", i))
	}
	f.expectLog("retrying", maxOutageCauses)
}

func TestRemainingFollowsTheDeadlineUntilTheWorkReturns(t *testing.T) {
	f := newFixture(t)
	listener := f.listen()
	contexts, release := make(chan context.Context), make(chan struct{})
	stop := f.run(f.socket, func(ctx context.Context, _ Term) error {
		contexts <- context.WithoutCancel(ctx)
		<-release
		return nil
	})
	instance := f.accept(listener)

	instance.respond(attached, "RUN 7 600000\nWAKE")
	ctx := <-contexts
	f.equal(Remaining(ctx).Round(time.Minute), 10*time.Minute)
	instance.respond("STOP 7 120000\nWAKE", "STOP 7 120000")
	f.equal(Remaining(ctx).Round(time.Minute), 2*time.Minute)
	close(release)
	stop()

	f.equal(Remaining(ctx), time.Duration(0))
	f.equal(Remaining(context.Background()), time.Duration(0))
	f.expectLog("deadline", 0)
}

func TestLogsAMissedDeadlineOncePerTermWithoutAConnection(t *testing.T) {
	f := newFixture(t)
	step := make(chan struct{})
	s := session{ctx: context.Background(), work: func(context.Context, Term) error {
		<-step
		<-step
		return nil
	}}
	for _, term := range []int64{7, 7, 8} {
		s.startWork(term, time.Now(), time.Hour)
		step <- struct{}{}
		s.current.renew(time.Now(), 20*time.Millisecond)
		<-s.current.Done()
		f.expectLog(fmt.Sprintf("term=%d", term), 1)
		f.equal(Remaining(s.current), time.Duration(0))
		step <- struct{}{}
		<-s.current.ended
	}
	f.expectLog("deadline", 2)
}

func TestLogsAMissedDeadlineIfTheWorkReturnsFirstAfterAPause(t *testing.T) {
	f := newFixture(t)
	g := &grant{cancel: func() {}, overrunWarning: new(sync.Once), sentAt: time.Now(), validFor: time.Minute}

	_ = g.call(func(context.Context, Term) error {
		g.sentAt = g.sentAt.Add(-time.Hour)
		return nil
	})

	f.expectLog("deadline", 1)
}

func TestWorkThatNeverStartedMissesNoDeadline(t *testing.T) {
	f := newFixture(t)
	s := session{ctx: context.Background(), work: awaitStop}

	s.startWork(7, time.Now(), 0)
	s.current.renew(time.Now(), 0)
	<-s.current.ended

	f.expectLog("deadline", 0)
}

func TestTestTermKeepsItsRemainingTimeAfterAStop(t *testing.T) {
	f := newFixture(t)

	ctx, term := NewTestTerm(canceledContext(), 7, time.Second)

	f.equal(term == Term{7, "default"}, true) // Released code can use unkeyed literals and ==.
	f.equal(ctx.Err(), context.Canceled)
	f.equal(Remaining(ctx), time.Second)
}
