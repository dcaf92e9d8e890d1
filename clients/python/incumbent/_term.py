"""The permission that the work receives."""

from __future__ import annotations

import os

from ._clock import read_clock
from ._waiting import Latch


class Term:
    """Permission to work. Once it has become inactive, it never becomes active again."""

    def __init__(self, number: int, group: str, stop_at: float) -> None:
        """For internal use. Applications get their terms from a Session."""
        self._number = number
        self._group = group
        self._stop_at = stop_at
        self._pid = os.getpid()
        self._stopped = Latch()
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
        if read_clock() >= self._stop_at or os.getpid() != self._pid:
            self._stopped.set()
        return not self._stopped.is_set

    def sleep(self, seconds: float) -> bool:
        """Like time.sleep(), but returns as soon as the work must stop. Returns whether the term is still active."""
        if not seconds >= 0:
            raise ValueError(f"seconds must be a non-negative number, but it is {seconds}")
        end = read_clock() + seconds
        while self.active():
            now = read_clock()
            if now >= end:
                return True
            self._stopped.wait(min(end, self._stop_at) - now)
        return False

    def __repr__(self) -> str:
        return f"Term(number={self._number}, group={self._group!r})"
