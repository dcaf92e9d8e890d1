package incumbent

import (
	"bufio"
	"errors"
	"fmt"
	"time"
)

const maxLineBytes = 4096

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
