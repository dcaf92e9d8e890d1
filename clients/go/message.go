package incumbent

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Later versions of the instance may append fields.
var (
	attachedFormat = regexp.MustCompile(`^ATTACHED 1 ([1-9][0-9]{0,11}) ([^ ]+)(?: |$)`)
	grantFormat    = regexp.MustCompile(`^(RUN|STOP) ([0-9]{1,18}) ([0-9]{1,12})(?: |$)`)
)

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
