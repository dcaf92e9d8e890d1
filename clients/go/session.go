package incumbent

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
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
	maxLineBytes  = 4096
)

// Later versions of the instance may append fields.
var (
	attachedFormat = regexp.MustCompile(`^ATTACHED 1 ([1-9][0-9]{0,11}) ([^ ]+)(?: |$)`)
	grantFormat    = regexp.MustCompile(`^(RUN|STOP) ([0-9]{1,18}) ([0-9]{1,12})(?: |$)`)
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

	acceptsFailures bool  // Whether the instance supports FAILED.
	term            int64 // The latest term that was granted.
	failed          bool  // The work has ended with a failure that is not reported yet.
	mustAnnounce    bool  // The instance would take a closed connection for a crash.
	shuttingDown    bool  // The cancellation of ctx has been handled.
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
	case s.failed && s.acceptsFailures:
		_ = s.send(fmt.Sprintf("FAILED %d", s.term), giveUpAt)
	case !s.failed && s.mustAnnounce:
		_ = s.send(fmt.Sprintf("STOPPING %d", s.term), giveUpAt)
	}
}

func (s *session) read(closed <-chan struct{}) {
	defer close(s.lines)
	reader := bufio.NewReaderSize(s.connection, maxLineBytes)
	for {
		line, err := reader.ReadSlice('\n')
		if err != nil {
			return
		}
		select {
		case s.lines <- string(line[:len(line)-1]):
		case <-closed:
			return
		}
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
	s.acceptsFailures = slices.Contains(strings.Split(response, " ")[4:], "failures")
	for {
		sentAt := time.Now()
		switch {
		case s.current != nil:
			err = s.renew(s.current, sentAt)
		case s.ctx.Err() != nil, s.failed && !s.acceptsFailures:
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
	s.mustAnnounce = false
	response, err := s.exchange("IDLE")
	if errors.Is(err, errDetach) {
		// The response may grant a term, and closing without announcing its stop would count as a failure.
		response, err = s.awaitResponse("IDLE", time.Now().Add(detachTimeout))
	}
	if err != nil || firstField(response) == "WAIT" {
		return err
	}
	fields := grantFormat.FindStringSubmatch(response)
	if fields == nil || fields[1] != "RUN" {
		return unexpected(response)
	}
	g := newGrant(s.ctx, Term{Number: number(fields[2]), Group: s.group}, sentAt, s.stopAfter(fields[3]))
	s.current, s.term, s.mustAnnounce = g, g.term.Number, true
	go g.watchClock()
	go s.runWork(g)
	return nil
}

// runWork runs on its own goroutine. It does not confirm the stop after a panic, because other goroutines of the work
// continue until the process has ended.
func (s *session) runWork(g *grant) {
	g.sleep(time.Until(s.notBefore))
	if g.Err() == nil {
		startedAt := time.Now()
		err := s.work(g, g.term)
		// The work can see the cancellation of the parent context before it has reached the grant.
		active := g.Err() == nil && s.ctx.Err() == nil
		switch {
		case active && err == nil:
			s.notBefore = startedAt.Add(restartInterval)
		case active:
			g.failed = true
			slog.Error("the work failed, so this process gives up its term", "term", g.term.Number, "error", err)
		case err != nil && !errors.Is(err, context.Canceled):
			slog.Warn("the work returned an error while it was stopping", "term", g.term.Number, "error", err)
		}
	}
	g.cancel()
	close(g.ended)
}

func (s *session) renew(g *grant, sentAt time.Time) error {
	request := "WORKING"
	if g.Err() != nil {
		request, s.mustAnnounce = "STOPPING", false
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
	g.renew(sentAt, s.stopAfter(fields[3]))
	return nil
}

func (s *session) stopAfter(validFor string) time.Duration {
	return milliseconds(validFor) - s.period/4
}

func (s *session) exchange(request string) (string, error) {
	s.woken = false
	giveUpAt := time.Now().Add(s.period)
	if err := s.send(request, giveUpAt); err != nil {
		return "", err
	}
	return s.awaitResponse(request, giveUpAt)
}

func (s *session) send(request string, giveUpAt time.Time) error {
	if err := s.connection.SetWriteDeadline(giveUpAt); err != nil {
		return err
	}
	_, err := s.connection.Write([]byte(request + "\n"))
	return err
}

func (s *session) awaitResponse(request string, giveUpAt time.Time) (string, error) {
	for time.Now().Before(giveUpAt) {
		if response, err := s.receive(giveUpAt); err != nil || response != "" {
			return response, err
		}
	}
	return "", fmt.Errorf("no response to %s within %s", request, s.period)
}

func (s *session) awaitNextRequest(dueAt time.Time) error {
	for !s.woken && time.Now().Before(dueAt) {
		if line, err := s.receive(dueAt); err != nil {
			return err
		} else if line != "" {
			return unexpected(line)
		}
	}
	return nil
}

// receive waits for one event. It returns a line other than WAKE, or an empty string after any other event.
func (s *session) receive(until time.Time) (string, error) {
	var ended, shutdown <-chan struct{}
	if s.current != nil {
		ended = s.current.ended
	}
	if !s.shuttingDown {
		shutdown = s.ctx.Done()
	}
	timer := time.NewTimer(time.Until(until))
	defer timer.Stop()
	select {
	case line, open := <-s.lines:
		if !open {
			return "", errors.New("the instance closed the connection")
		}
		if firstField(line) != "WAKE" {
			return line, nil
		}
		s.woken = true
	case <-ended:
		s.failed = s.current.failed
		s.current, s.woken = nil, true
		if s.ctx.Err() != nil {
			return "", errDetach
		}
	case <-shutdown:
		s.shuttingDown, s.woken = true, true
		if s.current == nil {
			return "", errDetach
		}
		s.current.cancel()
	case <-timer.C:
	}
	return "", nil
}

func unexpected(line string) error {
	if reason, rejected := strings.CutPrefix(line, "ERROR "); rejected {
		return errors.New("the instance rejected the session: " + reason)
	}
	return fmt.Errorf("unexpected message %.100q", line)
}

func firstField(line string) string {
	field, _, _ := strings.Cut(line, " ")
	return field
}

// number parses digits that a format has matched, so it cannot fail.
func number(digits string) int64 {
	value, _ := strconv.ParseInt(digits, 10, 64)
	return value
}

func milliseconds(digits string) time.Duration {
	return time.Duration(number(digits)) * time.Millisecond
}
