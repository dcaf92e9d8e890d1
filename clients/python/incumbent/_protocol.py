"""The client's side of the session protocol."""

import contextlib
import re

from ._attachment import RESTART_INTERVAL, Attachment
from ._clock import MAX_WAIT, read_clock
from ._connection import Connection
from ._diagnostics import Diagnostics
from ._term import Term

_ATTACH_TIMEOUT = 10.0
_INITIAL_RECONNECT_DELAY = 0.05
_MAX_RECONNECT_DELAY = 0.5
_DECLINE_DELAY = 0.01  # The delay before the next request after a grant that was too short to use.
_DETACH_TIMEOUT = 0.25  # How long a closing session waits for a response that may grant a term.

# Later versions of the instance may append fields.
_ATTACHED = re.compile(r"ATTACHED 1 ([1-9][0-9]{0,11}) ([^ ]+)(?: .*)?")
_GRANT = re.compile(r"(RUN|STOP) ([0-9]{1,18}) ([0-9]{1,12})(?: .*)?")


class ProtocolClient:
    """Obtains and renews the terms of an attachment. It runs on the attachment's private thread."""

    def __init__(self, path: str, attachment: Attachment) -> None:
        self._path = path
        self._attachment = attachment
        self._diagnostics = Diagnostics(path, attachment)
        self._failures = 0

    def run(self) -> None:
        with self._diagnostics.registered():
            self._reconnect_until_closed()

    def _reconnect_until_closed(self) -> None:
        while not self._attachment.closing and not self._attachment.released:
            self._attach_once()
            delay = min(_INITIAL_RECONNECT_DELAY * 2 ** min(self._failures - 1, 10), _MAX_RECONNECT_DELAY)
            if self._attachment.term is not None and self._attachment.term._failed:
                delay = RESTART_INTERVAL  # This also gives another replica time to take over.
            self._attachment.term = None
            retry_at = read_clock() + delay
            while not self._attachment.closing and read_clock() < retry_at:
                self._attachment.wakeup.wait(retry_at - read_clock())

    def _attach_once(self) -> None:
        connection = None
        try:
            connection = Connection(self._attachment.wakeup)
            connection.connect(self._path)
            self._serve(connection)
        except _Detach:
            pass
        except Exception as error:
            self._attachment.stop_work()
            self._failures += 1
            self._diagnostics.connection_failed(error)
        finally:
            # The instance takes a closed connection as proof that the work has ended.
            self._attachment.stop_work()
            while self._attachment.working():
                self._check_work()
                self._attachment.wakeup.wait(MAX_WAIT)
            self._check_work()
            if connection is not None:
                with contextlib.suppress(OSError):
                    self._send_last_request(connection)
                connection.close()

    def _send_last_request(self, connection: Connection) -> None:
        """Tells the instance how the work has ended. Sending nothing reports a crash."""
        if self._attachment.term is not None and self._attachment.term._failed:
            connection.send(f"FAILED {self._attachment.term.number}")
        elif connection.running_term is not None and not self._attachment.has_crashed():
            connection.send(f"STOPPING {connection.running_term}")

    def _serve(self, connection: Connection) -> None:
        response = self._exchange(connection, "ATTACH 1", _ATTACH_TIMEOUT)
        attached = _ATTACHED.fullmatch(response)
        if attached is None:
            raise _unexpected(response)
        period, group = int(attached[1]) / 1000, attached[2]
        connection.accepts_closing = "closing" in response.split(" ")[4:]
        while True:
            # Read these in the opposite order of release(), so that a crash is never sent as STOPPING or IDLE.
            active = self._attachment.term is not None and self._attachment.term.active()
            working = self._attachment.working()
            self._check_closing()
            sent_at = read_clock()
            next_at = sent_at + period / 8
            if self._attachment.term is not None and working:
                self._renew(connection, self._attachment.term, active, sent_at, period)
            elif self._attachment.term is not None and self._attachment.term._failed:
                self._report_failure(connection, self._attachment.term, period)
            elif (term := self._request_term(connection, sent_at, period, group)) is not None:
                if term.active():
                    self._attachment.offer(term)
                else:
                    next_at = read_clock() + _DECLINE_DELAY
            if self._failures:
                self._failures = 0
                self._diagnostics.connection_restored()
            self._await_next_request(connection, next_at)

    def _report_failure(self, connection: Connection, term: Term, period: float) -> None:
        self._attachment.term = connection.running_term = None
        response = self._exchange(connection, f"FAILED {term.number}", period)
        if response.partition(" ")[0] != "WAIT":
            raise _unexpected(response)

    def _request_term(self, connection: Connection, sent_at: float, period: float, group: str) -> Term | None:
        self._attachment.term = connection.running_term = None
        response = self._exchange(connection, "IDLE strict", period)
        if response.partition(" ")[0] == "WAIT":
            return None
        grant = _GRANT.fullmatch(response)
        if grant is None or grant[1] != "RUN":
            raise _unexpected(response)
        connection.running_term = int(grant[2])
        deadline = sent_at + int(grant[3]) / 1000
        return Term(int(grant[2]), group, deadline - period / 4, deadline)

    def _renew(self, connection: Connection, term: Term, active: bool, sent_at: float, period: float) -> None:
        if not active:
            connection.running_term = None
        closing = connection.accepts_closing and (self._attachment.closing or self._attachment.terminating)
        request = "WORKING" if active else "STOPPING"
        if not active and term._failed:
            request = "FAILING"
        elif not active and closing:
            request = "CLOSING"
        suffix = " closing" if active and closing else ""
        response = self._exchange(connection, f"{request} {term.number}{suffix}", period)
        grant = _GRANT.fullmatch(response)
        if grant is None or int(grant[2]) != term.number:
            raise _unexpected(response)
        self._check_work()  # The response must not hide a deadline that has already passed.
        term._deadline = sent_at + int(grant[3]) / 1000
        # A stop that was already due is final, even if the application has not noticed it yet.
        if grant[1] == "RUN" and term.active():
            term._stop_at = term._deadline - period / 4
        term._interrupt_requested |= "interrupt" in response.split(" ")[3:]
        if grant[1] == "STOP" or not term.active():
            self._attachment.stop_work()

    def _exchange(self, connection: Connection, request: str, timeout: float) -> str:
        connection.send(request)
        give_up_at = read_clock() + timeout
        # The response to IDLE may grant a term, and closing without announcing its stop would count as a failure.
        may_detach_at = read_clock() + (_DETACH_TIMEOUT if request.startswith("IDLE") else 0)
        while (response := connection.receive(give_up_at - read_clock())) is None:
            if read_clock() >= may_detach_at:
                self._check_closing()
            if read_clock() >= give_up_at:
                raise TimeoutError(f"no response to {request} within {timeout:g} s")
        return response

    def _await_next_request(self, connection: Connection, due_at: float) -> None:
        while (
            not connection.woken
            and read_clock() < due_at
            and (self._attachment.term is None or self._attachment.working())
        ):
            self._check_closing()
            if self._attachment.closing and connection.running_term is not None:
                return  # Announce the stop now.
            if (line := connection.receive(due_at - read_clock())) is not None:
                raise _unexpected(line)

    def _check_work(self) -> None:
        self._attachment.check_loop()
        self._diagnostics.check_deadline()

    def _check_closing(self) -> None:
        self._check_work()
        if self._attachment.closing or self._attachment.released:
            self._attachment.stop_work()
            if not self._attachment.working():
                raise _Detach


class _Detach(Exception):
    """No work is in progress, and the session is closing or has no other way to give up its term."""


def _unexpected(line: str) -> ConnectionError:
    if line.startswith("ERROR "):
        return ConnectionError(f"the instance rejected the session: {line[6:]}")
    return ConnectionError(f"unexpected message {line[:100]!r}")
