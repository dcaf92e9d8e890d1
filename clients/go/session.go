package incumbent

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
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
	maxLineBytes    = 4096
)

// Later versions of the instance may append fields.
var (
	attachedFormat = regexp.MustCompile(`^ATTACHED 1 ([1-9][0-9]{0,11}) ([^ ]+)(?: |$)`)
	grantFormat    = regexp.MustCompile(`^(RUN|STOP) ([0-9]{1,18}) ([0-9]{1,12})(?: |$)`)
)

var errDetach = errors.New("the application is shutting down")

// session is the protocol on one connection. Only the goroutine that called Run uses it.
type session struct {
	ctx  context.Context
	work Work

	connection  net.Conn
	lines       chan string // Closed when reading has failed.
	period      time.Duration
	group       string
	established bool
	woken       bool
	current     *grant // Nil unless the work is in progress.
	notBefore   time.Time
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
	if s.ctx.Err() == nil {
		onError(err)
	}
	if s.current != nil {
		<-s.current.ended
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
	for {
		sentAt := time.Now()
		if s.current == nil {
			err = s.requestTerm(sentAt)
		} else {
			err = s.renew(s.current, sentAt)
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

func (s *session) requestTerm(sentAt time.Time) error {
	response, err := s.exchange("IDLE")
	if err != nil || firstField(response) == "WAIT" {
		return err
	}
	fields := grantFormat.FindStringSubmatch(response)
	if fields == nil || fields[1] != "RUN" {
		return unexpected(response)
	}
	g := newGrant(s.ctx, Term{Number: number(fields[2]), Group: s.group}, sentAt, s.stopAfter(fields[3]))
	s.current = g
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
		s.work(g, g.term)
		if g.Err() == nil {
			s.notBefore = startedAt.Add(restartInterval)
		}
	}
	g.cancel()
	close(g.ended)
}

func (s *session) renew(g *grant, sentAt time.Time) error {
	request := "WORKING"
	if g.Err() != nil {
		request = "STOPPING"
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
	if err := s.connection.SetWriteDeadline(giveUpAt); err != nil {
		return "", err
	}
	if _, err := s.connection.Write([]byte(request + "\n")); err != nil {
		return "", err
	}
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
	} else {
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
		s.current, s.woken = nil, true
		if s.ctx.Err() != nil {
			return "", errDetach
		}
	case <-shutdown:
		return "", errDetach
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
