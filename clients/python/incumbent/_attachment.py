"""The state that the work shares with the client's private thread."""

from __future__ import annotations

import math
import os
import queue
import threading
from collections.abc import Callable, Iterator

from ._clock import MAX_WAIT, read_clock
from ._term import Term
from ._waiting import Latch, Wakeup

RESTART_INTERVAL = 1.0  # The minimum time between two starts if the work ends without being told to stop.
_EXIT_TIMEOUT = 0.1  # How long an abandoned loop waits for its "with" block to report why it ended.


def is_graceful(error: object) -> bool:
    if isinstance(error, SystemExit):
        return error.code in (None, 0)
    return error is None or isinstance(error, KeyboardInterrupt)


class Attachment:
    """One call of Session.run() or Session.terms(), and the private thread that supplies its terms."""

    def __init__(self, supply_terms: Callable[[Attachment], None]) -> None:
        self._supply_terms = supply_terms
        self.pid = os.getpid()
        self._worker = threading.current_thread()
        self._thread = threading.Thread(target=self._run, name="incumbent-session", daemon=True)
        self._offers: queue.SimpleQueue[Term | None] = queue.SimpleQueue()
        self.wakeup = Wakeup()
        self.term: Term | None = None
        self.closing = False
        self.released = False
        self._abandoned = False  # Whether the application left the loop while its term was active.
        self._graceful: bool | None = None  # Whether it left without an error, once that is known.
        self._detached = Latch()
        self._not_before = -math.inf

    # The application's threads call these methods.

    def start(self) -> None:
        self._thread.start()

    def terms(self) -> Iterator[Term]:
        while not self.closing and os.getpid() == self.pid:
            if (term := self.take_offer(MAX_WAIT)) is not None:
                term.sleep(self.restart_delay())
                if self.begin(term):
                    yield term
                    self._worker = threading.current_thread()
                    self.end(term)
                self.confirm(term)

    def take_offer(self, timeout: float) -> Term | None:
        try:
            return self._offers.get(timeout=timeout)
        except queue.Empty:
            return None

    def restart_delay(self) -> float:
        return max(0.0, self._not_before - read_clock())

    def begin(self, term: Term) -> bool:
        """Records the start of the work, or returns False if it must not start."""
        if not term.active() or self.closing:
            return False
        self._not_before = read_clock() + RESTART_INTERVAL
        term._busy_until = math.inf
        return True

    def end(self, term: Term) -> None:
        """Records that the work has returned. If it was told to stop, it may restart without a delay."""
        if not term.active():
            self._not_before = -math.inf

    def confirm(self, term: Term) -> None:
        term._confirm()
        self.wakeup.notify()

    def close(self) -> None:
        self.closing = True
        self.stop_work()
        self._offers.put(None)
        self.wakeup.notify()

    def release(self) -> None:
        """Reports that the loop is over, and with it the work."""
        if not self.released:
            term = self.term
            self._abandoned = not self.closing and term is not None and term.active()
            self.released = True  # Set it before the term becomes inactive, which would announce a stop.
            if term is not None:
                term._confirm()
        self.close()

    def join(self, error: object) -> None:
        """Closes the attachment and waits for it. The argument is the exception that the caller is handling, if any."""
        if self._worker is threading.current_thread():
            self._graceful = is_graceful(error)
            self.release()  # The application has left the loop, but may still hold a reference to the iterator.
        self.close()
        while self._is_attached():
            self.wait_briefly()

    def wait_briefly(self) -> None:
        if self._is_attached():
            self._detached.wait(MAX_WAIT)

    def _is_attached(self) -> bool:
        return not self._detached.is_set and self._thread.is_alive() and os.getpid() == self.pid

    def stop_work(self) -> None:
        term = self.term
        if term is not None:
            term._stopped.set()

    # The remaining methods run on the private thread.

    def working(self) -> bool:
        return self.term is not None and not self.term._confirmed and not self.released

    def offer(self, term: Term) -> None:
        self.term = term
        self._offers.put(term)

    def has_crashed(self) -> bool:
        # A generator cannot distinguish "break" from an exception. Session.__exit__() can, but runs a moment later.
        give_up_at = read_clock() + _EXIT_TIMEOUT
        while self._abandoned and self._graceful is None and read_clock() < give_up_at:
            self.wakeup.wait(give_up_at - read_clock())
        return self._abandoned and not self._graceful

    def _run(self) -> None:
        self._supply_terms(self)
        self._detached.set()
