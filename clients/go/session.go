package incumbent

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	attachTimeout = 10 * time.Second
	// The protocol requires eight requests per period. Two more leave room for scheduling delays.
	requestsPerPeriod = 10
	// The minimum time between two starts if the work returns without being told to stop.
	restartInterval = time.Second
	// How long an unresponsive instance can delay each step of detaching.
	detachTimeout = 250 * time.Millisecond
)

var errDetach = errors.New("the session is detaching")

// session is the protocol on one connection. Only the goroutine that called RunE uses it.
type session struct {
	ctx  context.Context
	work WorkE

	connection  net.Conn
	lines       chan string // Closed when reading has failed.
	period      time.Duration
	group       string
	established bool
	woken       bool
	current     *grant // Nil unless the work is in progress.
	notBefore   time.Time

	overrunWarning *sync.Once // Replaced for each new term.

	acceptsClosing bool  // Whether the instance supports CLOSING.
	term           int64 // The latest term that was granted.
	failed         bool  // The work has ended with a failure that is not reported yet.
	mustAnnounce   bool  // The instance would take a closed connection for a crash.
	shuttingDown   bool  // The cancellation of ctx has been handled.
}

// run returns after the connection is closed. The instance takes that as proof that the work has ended.
func (s *session) run(path string, onError func(error)) {
	var dialer net.Dialer
	connection, err := dialer.DialContext(s.ctx, "unix", path)
	if err == nil {
		closed := make(chan struct{})
		s.connection, s.lines = connection, make(chan string)
		go s.read(closed)
		defer connection.Close()
		defer close(closed)
		err = s.converse()
	}
	if s.current != nil {
		s.current.cancel()
	}
	if s.ctx.Err() == nil && !errors.Is(err, errDetach) {
		onError(err)
	}
	if s.current != nil {
		<-s.current.ended
		s.failed = s.current.failed
	}
	s.sendLastRequest()
}

// sendLastRequest tells the instance how the work has ended. The connection may be broken, so errors are ignored.
func (s *session) sendLastRequest() {
	giveUpAt := time.Now().Add(detachTimeout)
	switch {
	case s.failed:
		_ = s.send(fmt.Sprintf("FAILED %d", s.term), giveUpAt)
	case s.mustAnnounce:
		_ = s.send(fmt.Sprintf("STOPPING %d", s.term), giveUpAt)
	}
}

func (s *session) converse() error {
	s.period = attachTimeout
	response, err := s.exchange("ATTACH 1")
	if err != nil {
		return err
	}
	fields := attachedFormat.FindStringSubmatch(response)
	if fields == nil {
		return unexpected(response)
	}
	s.period, s.group = milliseconds(fields[1]), fields[2]
	s.acceptsClosing = slices.Contains(strings.Split(response, " ")[4:], "closing")
	for {
		sentAt := time.Now()
		switch {
		case s.current != nil:
			err = s.renew(s.current, sentAt)
		case s.ctx.Err() != nil:
			err = errDetach
		case s.failed:
			err = s.reportFailure()
		default:
			err = s.requestTerm(sentAt)
		}
		if err == nil {
			s.established = true
			err = s.awaitNextRequest(sentAt.Add(s.period / requestsPerPeriod))
		}
		if err != nil {
			return err
		}
	}
}

func (s *session) reportFailure() error {
	s.failed, s.mustAnnounce = false, false
	response, err := s.exchange(fmt.Sprintf("FAILED %d", s.term))
	if err == nil && firstField(response) != "WAIT" {
		return unexpected(response)
	}
	return err
}

func (s *session) requestTerm(sentAt time.Time) error {
	const request = "IDLE strict"
	s.mustAnnounce = false
	response, err := s.exchange(request)
	if errors.Is(err, errDetach) {
		// The response may grant a term, and closing without announcing its stop would count as a failure.
		response, err = s.awaitResponse(request, time.Now().Add(detachTimeout))
	}
	if err != nil || firstField(response) == "WAIT" {
		return err
	}
	fields := grantFormat.FindStringSubmatch(response)
	if fields == nil || fields[1] != "RUN" {
		return unexpected(response)
	}
	s.startWork(number(fields[2]), sentAt, milliseconds(fields[3]))
	return nil
}

func (s *session) startWork(term int64, sentAt time.Time, validFor time.Duration) {
	if s.overrunWarning == nil || term != s.term {
		s.overrunWarning = new(sync.Once)
	}
	g := &grant{
		term:           Term{Number: term, Group: s.group},
		ended:          make(chan struct{}),
		stopMargin:     s.period / 4,
		overrunWarning: s.overrunWarning,
		sentAt:         sentAt,
		validFor:       validFor,
	}
	g.Context, g.cancel = context.WithCancel(s.ctx)
	s.current, s.term, s.mustAnnounce = g, term, true
	go g.watchClock()
	// The instance's proxy takes the next request as the start of the work, and a busy host can delay a new goroutine.
	running := make(chan struct{})
	go func() {
		close(running)
		s.runWork(g)
	}()
	<-running
}

// runWork runs on its own goroutine. It does not confirm the stop after a panic, because other goroutines of the work
// continue until the process has ended.
func (s *session) runWork(g *grant) {
	sleep(g, time.Until(s.notBefore))
	if g.Err() == nil {
		startedAt := time.Now()
		err := g.call(s.work)
		// The work can see the cancellation of the parent context before it has reached the grant.
		active := g.Err() == nil && s.ctx.Err() == nil
		switch {
		case active && err == nil:
			s.notBefore = startedAt.Add(restartInterval)
		case active:
			g.failed = true
			slog.Error("the work failed, so this process gives up its term", "term", g.term.Number, "error", err)
		default:
			logStopError(g.term, err)
		}
	}
	g.cancel()
	close(g.ended)
}

func (s *session) renew(g *grant, sentAt time.Time) error {
	request := "WORKING"
	if g.Err() != nil {
		request, s.mustAnnounce = "STOPPING", false
		if s.acceptsClosing && s.ctx.Err() != nil {
			request = "CLOSING"
		}
	}
	response, err := s.exchange(fmt.Sprintf("%s %d", request, g.term.Number))
	if err != nil {
		return err
	}
	fields := grantFormat.FindStringSubmatch(response)
	if fields == nil || number(fields[2]) != g.term.Number {
		return unexpected(response)
	}
	if fields[1] == "STOP" {
		g.cancel()
	}
	g.renew(sentAt, milliseconds(fields[3]))
	return nil
}
