"""The state that the work shares with the client's private thread."""

import asyncio
import math
import os
import queue
import threading
from collections.abc import Callable, Iterator

from ._clock import MAX_WAIT, read_clock
from ._failures import is_graceful
from ._term import Term
from ._waiting import Latch, Wakeup

RESTART_INTERVAL = 1.0  # The minimum time between two starts if the work ends without being told to stop.
_EXIT_TIMEOUT = 0.1  # How long an abandoned loop waits for its "with" block to report why it ended.


class Attachment:
    """One call of Session.run(), running() or terms(), and the private thread that supplies its terms."""

    def __init__(self, supply_terms: Callable[[Attachment], None]) -> None:
        self._supply_terms = supply_terms
        self.pid = os.getpid()
        self._worker = threading.current_thread()
        self._thread = threading.Thread(target=self._run, name="incumbent-session", daemon=True)
        self._offers: queue.SimpleQueue[Term | None] = queue.SimpleQueue()
        self.wakeup = Wakeup()
        self.term: Term | None = None
        self.closing = False
        self.terminating = False  # Whether the process has received SIGTERM, which does not stop the work by itself.
        self.released = False
        self._abandoned = False  # Whether the application left the loop while its term was active.
        self._graceful: bool | None = None  # Whether it left without an error, once that is known.
        self._detached = Latch()
        self._not_before = -math.inf
        self._loop: asyncio.AbstractEventLoop | None = None
        self._on_change: Callable[[], None] = lambda: None

    # The application's threads call these methods.

    def start(self) -> None:
        self._thread.start()

    def use_loop(self, loop: asyncio.AbstractEventLoop, on_change: Callable[[], None]) -> None:
        """Ties the work to an event loop. Any thread may call on_change, after an offer, a stop or the detachment."""
        self._loop = loop
        self._on_change = on_change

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

    def note_sigterm(self) -> None:
        self.terminating = True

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
            if self._loop is not None:
                self.close()
                return  # The work needs this thread for its cleanup.
            self._graceful = is_graceful(error)
            self.release()  # The application has left the loop, but may still hold a reference to the iterator.
        self.close()
        while self.is_attached():
            self.wait_briefly()

    def wait_briefly(self) -> None:
        if self.is_attached():
            self._detached.wait(MAX_WAIT)

    def is_attached(self) -> bool:
        return not self._detached.is_set and self._thread.is_alive() and os.getpid() == self.pid

    def stop_work(self) -> None:
        term = self.term
        if term is not None:
            term._stopped.set()
        if os.getpid() == self.pid:
            self._on_change()

    # The remaining methods run on the private thread.

    def working(self) -> bool:
        if self.term is None:
            return False
        return not (self.term._confirmed or self.released) or bool(self.term._thread_calls)

    def check_loop(self) -> None:
        """Detaches if the event loop is closed, because its tasks can never run again."""
        if self._loop is not None and self._loop.is_closed() and not self.released:
            self.release()

    def offer(self, term: Term) -> None:
        self.term = term
        self._offers.put(term)
        self._on_change()

    def has_crashed(self) -> bool:
        # A generator cannot distinguish "break" from an exception. Session.__exit__() can, but runs a moment later.
        give_up_at = read_clock() + _EXIT_TIMEOUT
        while self._abandoned and self._graceful is None and read_clock() < give_up_at:
            self.wakeup.wait(give_up_at - read_clock())
        return self._abandoned and not self._graceful

    def _run(self) -> None:
        self._supply_terms(self)
        self._detached.set()
        self._on_change()
