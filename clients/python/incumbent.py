"""Runs work in only one replica of an application, by attaching to the Incumbent instance next to it.

    def work(term):                       # runs whenever this process becomes the active one
        while term.active():
            place_orders(term.number)

    with incumbent.Session("/run/incumbent/session.sock") as session:
        session.run(work)

Returning confirms that the work has stopped. An exception gives up the term, so that another replica can take over.
"""

# A signal handler can interrupt the application's thread anywhere and call close(). Code that runs on that thread
# therefore holds no locks: it uses flags that are never reset, SimpleQueue.put(), which is reentrant, and a pipe.

from __future__ import annotations

import contextlib
import inspect
import logging
import math
import os
import queue
import re
import select
import socket
import threading
import time
import weakref
from collections.abc import Callable, Iterator

__all__ = ["Session", "Term"]

_log = logging.getLogger("incumbent")

_SOCKET_VARIABLE = "INCUMBENT_APPLICATION_SOCKET"
_MAX_PATH_BYTES = 107
_MAX_LINE_BYTES = 4096

# All durations are in seconds.
_ATTACH_TIMEOUT = 10.0
_INITIAL_RECONNECT_DELAY = 0.05
_MAX_RECONNECT_DELAY = 0.5
_RESTART_INTERVAL = 1.0  # The minimum time between two starts if the work ends without being told to stop.
_DECLINE_DELAY = 0.01  # The delay before the next request after a grant that was too short to use.
_DETACH_TIMEOUT = 0.25  # How long a closing session waits for a response that may grant a term.
_EXIT_TIMEOUT = 0.1  # How long an abandoned loop waits for its "with" block to report why it ended.
_MAX_WAIT = 0.25  # Timeouts do not count suspension, so every wait checks the clock at least this often.

# Later versions of the instance may append fields.
_ATTACHED = re.compile(r"ATTACHED 1 ([1-9][0-9]{0,11}) ([^ ]+)(?: .*)?")
_GRANT = re.compile(r"(RUN|STOP) ([0-9]{1,18}) ([0-9]{1,12})(?: .*)?")

_CLOCK: int | None = getattr(time, "CLOCK_BOOTTIME", None)
_wall_clock_lead = -math.inf


def _now() -> float:
    """Reads a monotonic clock that also follows the wall clock forward, which alone counts a frozen virtual machine."""
    global _wall_clock_lead
    wall = time.time()  # Read it first, so that a pause between the two readings cannot look like a jump.
    monotonic = time.monotonic() if _CLOCK is None else time.clock_gettime(_CLOCK)
    lead = _wall_clock_lead = max(_wall_clock_lead, wall - monotonic)
    return monotonic + lead


class Term:
    """Permission to work. Once it has become inactive, it never becomes active again."""

    def __init__(self, number: int, group: str, stop_at: float) -> None:
        """For internal use. Applications get their terms from a Session."""
        self._number = number
        self._group = group
        self._stop_at = stop_at
        self._pid = os.getpid()
        self._stopped = _Latch()
        self._confirmed = False
        self._failed = False

    @property
    def number(self) -> int:
        """The fencing token. It increases whenever another session becomes the active one."""
        return self._number

    @property
    def group(self) -> str:
        """The election group, which a fenced transaction needs."""
        return self._group

    def active(self) -> bool:
        """Returns whether the work may continue. It reads the clock and does no I/O, so call it before every step."""
        if _now() >= self._stop_at or os.getpid() != self._pid:
            self._stopped.set()
        return not self._stopped.is_set

    def sleep(self, seconds: float) -> bool:
        """Like time.sleep(), but returns as soon as the work must stop. Returns whether the term is still active."""
        if not seconds >= 0:
            raise ValueError(f"seconds must be a non-negative number, but it is {seconds}")
        end = _now() + seconds
        while self.active():
            now = _now()
            if now >= end:
                return True
            self._stopped.wait(min(end, self._stop_at) - now)
        return False

    def __repr__(self) -> str:
        return f"Term(number={self._number}, group={self._group!r})"


class Session:
    """An application's link to its instance. Creating it does no I/O, so the instance does not have to be running.

    The path of the socket defaults to the environment variable INCUMBENT_APPLICATION_SOCKET.
    """

    def __init__(self, path: str | os.PathLike[str] | None = None) -> None:
        self._path = os.environ.get(_SOCKET_VARIABLE, "") if path is None else os.fspath(path)
        if not self._path:
            raise ValueError(f"no session socket is configured: pass its path, or set {_SOCKET_VARIABLE}")
        if len(os.fsencode(self._path)) > _MAX_PATH_BYTES:
            raise ValueError(f"the socket path {self._path} is longer than {_MAX_PATH_BYTES} bytes: use a shorter one")
        self._pid = os.getpid()
        self._closed = False
        self._iterating = threading.Lock()  # Nothing ever waits for this lock.
        self._attachment: _Attachment | None = None

    def run(self, work: Callable[[Term], object]) -> None:
        """Calls work on this thread whenever this process becomes the active one, until the session is closed.

        Returning confirms that the work has stopped. An exception is logged and gives up the term, and the process
        remains a candidate. Only KeyboardInterrupt and SystemExit detach the session and propagate.
        """
        if not callable(work) or inspect.iscoroutinefunction(work):
            raise TypeError(f"work must be a synchronous function that takes a term, but it is {work!r}")
        with self._attach() as attachment:
            try:
                for term in attachment.terms():
                    _call(work, term)
            except BaseException as error:
                attachment.join(error)
                raise
            attachment.join(None)

    def terms(self) -> Iterator[Term]:
        """Yields a term whenever this process becomes the active one, until the session is closed.

        The body of the loop is the work. Requesting the next term confirms that the work has stopped, and leaving the
        loop also detaches. The process is a candidate only while it is in this loop, so prefer run(), which survives
        exceptions.
        """
        with self._attach() as attachment:
            yield from attachment.terms()

    @contextlib.contextmanager
    def _attach(self) -> Iterator[_Attachment]:
        if os.getpid() != self._pid:
            raise RuntimeError("this Session belongs to the parent process: create a new one after the fork")
        attachment = _Attachment(self._path)
        if not self._iterating.acquire(blocking=False):
            raise RuntimeError("another loop is already using this Session: create one Session per loop")
        try:
            self._attachment = attachment
            if self._closed:
                attachment.close()
            else:
                attachment.start()
            yield attachment
        finally:
            attachment.release()
            self._iterating.release()
            if self._closed:
                attachment.wait_briefly()  # Otherwise, the process could exit before the stop is announced.

    def close(self) -> None:
        """Tells the work to stop, and ends run() or terms() once it has. The session stays attached until then.

        This method never blocks, so it is safe in a signal handler and on any thread. To wait for work on another
        thread, join that thread or leave the session's "with" block.
        """
        self._closed = True
        if self._attachment is not None:
            self._attachment.close()

    def __enter__(self) -> Session:
        return self

    def __exit__(self, *exception: object) -> None:
        """Closes the session, and waits until the work has stopped and the session is detached."""
        self._closed = True
        if self._attachment is not None:
            self._attachment.join(exception[1] if len(exception) > 1 else None)


def _call(work: Callable[[Term], object], term: Term) -> None:
    try:
        work(term)
    except (KeyboardInterrupt, SystemExit):
        raise
    except BaseException:  # This includes asyncio.CancelledError.
        term._failed = term.active()
        if term._failed:
            _log.exception("the work failed, so this process gives up term %d", term.number)
        else:
            _log.warning("the work under term %d raised an exception while it was stopping", term.number, exc_info=True)


def _is_graceful(error: object) -> bool:
    if isinstance(error, SystemExit):
        return error.code in (None, 0)
    return error is None or isinstance(error, KeyboardInterrupt)


class _Attachment:
    """One call of Session.run() or Session.terms(), and the private thread that talks to the instance for it."""

    def __init__(self, path: str) -> None:
        self._path = path
        self._pid = os.getpid()
        self._worker = threading.current_thread()
        self._thread = threading.Thread(target=self._run, name="incumbent-session", daemon=True)
        self._offers: queue.SimpleQueue[Term | None] = queue.SimpleQueue()
        self._wakeup = _Wakeup()
        self._term: Term | None = None
        self._closing = False
        self._released = False
        self._abandoned = False  # Whether the application left the loop while its term was active.
        self._graceful: bool | None = None  # Whether it left without an error, once that is known.
        self._detached = _Latch()
        self._failures = 0

    # The application's threads call these methods.

    def start(self) -> None:
        self._thread.start()

    def terms(self) -> Iterator[Term]:
        not_before = -math.inf
        while not self._closing and os.getpid() == self._pid:
            try:
                term = self._offers.get(timeout=_MAX_WAIT)
            except queue.Empty:
                continue
            if term is None:
                return
            if term.sleep(max(0.0, not_before - _now())) and not self._closing:
                started_at = _now()
                yield term
                self._worker = threading.current_thread()
                not_before = started_at + _RESTART_INTERVAL if term.active() else -math.inf
            term._stopped.set()
            term._confirmed = True
            self._wakeup.notify()

    def close(self) -> None:
        self._closing = True
        self._stop_work()
        self._offers.put(None)
        self._wakeup.notify()

    def release(self) -> None:
        """Reports that the loop is over, and with it the work."""
        if not self._released:
            term = self._term
            self._abandoned = not self._closing and term is not None and term.active()
            self._released = True  # Set it before the term becomes inactive, which would announce a stop.
        self.close()

    def join(self, error: object) -> None:
        """Closes the attachment and waits for it. The argument is the exception that the caller is handling, if any."""
        if self._worker is threading.current_thread():
            self._graceful = _is_graceful(error)
            self.release()  # The application has left the loop, but may still hold a reference to the iterator.
        self.close()
        while self._is_attached():
            self.wait_briefly()

    def wait_briefly(self) -> None:
        if self._is_attached():
            self._detached.wait(_MAX_WAIT)

    def _is_attached(self) -> bool:
        return not self._detached.is_set and self._thread.is_alive() and os.getpid() == self._pid

    def _stop_work(self) -> None:
        term = self._term
        if term is not None:
            term._stopped.set()

    # The remaining methods run on the private thread.

    def _working(self) -> bool:
        return self._term is not None and not self._term._confirmed and not self._released

    def _run(self) -> None:
        while not self._closing and not self._released:
            self._attach_once()
            delay = min(_INITIAL_RECONNECT_DELAY * 2 ** min(self._failures - 1, 10), _MAX_RECONNECT_DELAY)
            if self._term is not None and self._term._failed:
                delay = _RESTART_INTERVAL  # This also gives another replica time to take over.
            self._term = None
            retry_at = _now() + delay
            while not self._closing and _now() < retry_at:
                self._wakeup.wait(retry_at - _now())
        self._detached.set()

    def _attach_once(self) -> None:
        connection = None
        try:
            connection = _Connection(self._wakeup)
            connection.connect(self._path)
            self._serve(connection)
        except _Detach:
            pass
        except Exception as error:
            self._stop_work()
            self._failures += 1
            level = logging.WARNING if self._failures == 1 else logging.DEBUG
            _log.log(level, "no session with the Incumbent instance at %s; retrying: %s", self._path, error)
        finally:
            # The instance takes a closed connection as proof that the work has ended.
            self._stop_work()
            while self._working():
                self._wakeup.wait(_MAX_WAIT)
            if connection is not None:
                with contextlib.suppress(OSError):
                    self._send_last_request(connection)
                connection.close()

    def _send_last_request(self, connection: _Connection) -> None:
        """Tells the instance how the work has ended. Sending nothing reports a crash."""
        if self._term is not None and self._term._failed:
            if connection.accepts_failures:
                connection.send(f"FAILED {self._term.number}")
        elif connection.running_term is not None and not self._has_crashed():
            connection.send(f"STOPPING {connection.running_term}")

    def _has_crashed(self) -> bool:
        # A generator cannot distinguish "break" from an exception. Session.__exit__() can, but runs a moment later.
        give_up_at = _now() + _EXIT_TIMEOUT
        while self._abandoned and self._graceful is None and _now() < give_up_at:
            self._wakeup.wait(give_up_at - _now())
        return self._abandoned and not self._graceful

    def _serve(self, connection: _Connection) -> None:
        response = self._exchange(connection, "ATTACH 1", _ATTACH_TIMEOUT)
        attached = _ATTACHED.fullmatch(response)
        if attached is None:
            raise _unexpected(response)
        period, group = int(attached[1]) / 1000, attached[2]
        connection.accepts_failures = "failures" in response.split(" ")[4:]
        while True:
            # Read these in the opposite order of release(), so that a crash is never sent as STOPPING or IDLE.
            active = self._term is not None and self._term.active()
            working = self._working()
            self._check_closing()
            sent_at = _now()
            next_at = sent_at + period / 8
            if self._term is not None and working:
                self._renew(connection, self._term, active, sent_at, period)
            elif self._term is not None and self._term._failed:
                self._report_failure(connection, self._term, period)
            elif (term := self._request_term(connection, sent_at, period, group)) is not None:
                if term.active():
                    self._term = term
                    self._offers.put(term)
                else:
                    next_at = _now() + _DECLINE_DELAY
            if self._failures:
                self._failures = 0
                _log.info("attached to the Incumbent instance at %s", self._path)
            self._await_next_request(connection, next_at)

    def _report_failure(self, connection: _Connection, term: Term, period: float) -> None:
        if not connection.accepts_failures:
            raise _Detach
        self._term = connection.running_term = None
        response = self._exchange(connection, f"FAILED {term.number}", period)
        if response.partition(" ")[0] != "WAIT":
            raise _unexpected(response)

    def _request_term(self, connection: _Connection, sent_at: float, period: float, group: str) -> Term | None:
        self._term = connection.running_term = None
        response = self._exchange(connection, "IDLE", period)
        if response.partition(" ")[0] == "WAIT":
            return None
        grant = _GRANT.fullmatch(response)
        if grant is None or grant[1] != "RUN":
            raise _unexpected(response)
        connection.running_term = int(grant[2])
        return Term(int(grant[2]), group, sent_at + int(grant[3]) / 1000 - period / 4)

    def _renew(self, connection: _Connection, term: Term, active: bool, sent_at: float, period: float) -> None:
        if not active:
            connection.running_term = None
        request = "WORKING" if active else "STOPPING"
        response = self._exchange(connection, f"{request} {term.number}", period)
        grant = _GRANT.fullmatch(response)
        if grant is None or int(grant[2]) != term.number:
            raise _unexpected(response)
        # A stop that was already due is final, even if the application has not noticed it yet.
        if grant[1] == "RUN" and term.active():
            term._stop_at = sent_at + int(grant[3]) / 1000 - period / 4
        if grant[1] == "STOP" or not term.active():
            term._stopped.set()

    def _exchange(self, connection: _Connection, request: str, timeout: float) -> str:
        connection.send(request)
        give_up_at = _now() + timeout
        # The response to IDLE may grant a term, and closing without announcing its stop would count as a failure.
        may_detach_at = _now() + (_DETACH_TIMEOUT if request == "IDLE" else 0)
        while (response := connection.receive(give_up_at - _now())) is None:
            if _now() >= may_detach_at:
                self._check_closing()
            if _now() >= give_up_at:
                raise TimeoutError(f"no response to {request} within {timeout:g} s")
        return response

    def _await_next_request(self, connection: _Connection, due_at: float) -> None:
        while not connection.woken and _now() < due_at and (self._term is None or self._working()):
            self._check_closing()
            if self._closing and connection.running_term is not None:
                return  # Announce the stop now.
            if (line := connection.receive(due_at - _now())) is not None:
                raise _unexpected(line)

    def _check_closing(self) -> None:
        if self._closing or self._released:
            self._stop_work()
            if not self._working():
                raise _Detach


class _Detach(Exception):
    """No work is in progress, and the session is closing or has no other way to give up its term."""


def _unexpected(line: str) -> ConnectionError:
    if line.startswith("ERROR "):
        return ConnectionError(f"the instance rejected the session: {line[6:]}")
    return ConnectionError(f"unexpected message {line[:100]!r}")


class _Connection:
    """A non-blocking socket that carries lines. Child processes do not inherit it."""

    def __init__(self, wakeup: _Wakeup) -> None:
        self.woken = False  # Whether the instance has sent WAKE since the latest request.
        self.accepts_failures = False  # Whether the instance supports FAILED.
        self.running_term: int | None = None  # A granted term whose stop has not been announced or confirmed.
        self._wakeup = wakeup
        self._input = b""
        with _fork_lock:
            self._socket = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
            _open_sockets.add(self._socket)

    def connect(self, path: str) -> None:
        self._socket.setblocking(False)
        self._socket.connect(path)

    def send(self, line: str) -> None:
        self.woken = False
        self._socket.sendall(f"{line}\n".encode("ascii"), getattr(socket, "MSG_NOSIGNAL", 0))

    def receive(self, timeout: float) -> str | None:
        """Returns the next line other than WAKE, or None if there is none yet. It may return before the timeout."""
        if b"\n" not in self._input and self._wakeup.wait(timeout, self._socket):
            data = self._socket.recv(_MAX_LINE_BYTES)
            if not data:
                raise ConnectionError("the instance closed the connection")
            self._input += data
        while b"\n" in self._input:
            line, _, self._input = self._input.partition(b"\n")
            if line.partition(b" ")[0] != b"WAKE":
                return line.decode("ascii")
            self.woken = True
        if len(self._input) >= _MAX_LINE_BYTES:
            raise ConnectionError(f"a message is longer than {_MAX_LINE_BYTES} bytes")
        return None

    def close(self) -> None:
        with _fork_lock:
            _open_sockets.discard(self._socket)
            self._socket.close()


class _Wakeup:
    """A pipe that interrupts the private thread's wait. It stays open for as long as anything can write to it."""

    def __init__(self) -> None:
        self._pid = os.getpid()
        self._reader, self._writer = os.pipe()
        for descriptor in (self._reader, self._writer):
            os.set_blocking(descriptor, False)
            finalizer = weakref.finalize(self, _close_in_process, self._pid, descriptor)
            finalizer.atexit = False  # type: ignore[misc]  # The type stubs omit this property.

    def notify(self) -> None:
        if os.getpid() == self._pid:
            with contextlib.suppress(BlockingIOError):
                os.write(self._writer, b"\0")

    def wait(self, timeout: float, source: socket.socket | None = None) -> bool:
        """Waits for a notification or for input from the socket, and returns whether the socket is readable."""
        poll = select.poll()
        poll.register(self._reader, select.POLLIN)
        if source is not None:
            poll.register(source, select.POLLIN)
        ready = dict(poll.poll(math.ceil(max(0.0, min(timeout, _MAX_WAIT)) * 1000)))
        if self._reader in ready:
            os.read(self._reader, 4096)
        return source is not None and source.fileno() in ready


def _close_in_process(pid: int, descriptor: int) -> None:
    # A forked child may have closed the descriptor and reused its number.
    if os.getpid() == pid:
        os.close(descriptor)


class _Latch:
    """Like threading.Event without clear(), but set() cannot deadlock in a signal handler."""

    def __init__(self) -> None:
        self.is_set = False
        self._gate = threading.Lock()
        self._gate.acquire()

    def set(self) -> None:
        self.is_set = True
        with contextlib.suppress(RuntimeError):  # The gate is already open.
            self._gate.release()

    def wait(self, timeout: float) -> None:
        """Waits until the latch is set. It may return before the timeout."""
        if not self.is_set and self._gate.acquire(timeout=max(0.0, min(timeout, _MAX_WAIT))):
            self.set()  # Pass the gate on to the next waiter.


# A child that kept a connection open would hide its parent's death from the instance. The lock keeps a fork from
# happening between the creation of a socket and its registration.
_fork_lock = threading.RLock()
_open_sockets: set[socket.socket] = set()


def _close_sockets_in_child() -> None:
    _fork_lock.release()
    while _open_sockets:
        _open_sockets.pop().close()


os.register_at_fork(
    before=_fork_lock.acquire, after_in_parent=_fork_lock.release, after_in_child=_close_sockets_in_child
)
