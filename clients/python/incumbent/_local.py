"""Terms that need no instance, for local development and unit tests."""

import logging
import math

from ._attachment import Attachment
from ._clock import MAX_WAIT
from ._term import Term

_log = logging.getLogger("incumbent")


class TestTerm(Term):
    """A term that a unit test passes to the work. It is active until the test stops it."""

    __test__ = False  # Otherwise, pytest would collect this class.

    def __init__(self, number: int = 1, group: str = "default") -> None:
        super().__init__(number, group, math.inf)

    def stop(self) -> None:
        """Makes the term inactive, and ends every sleep(). It is safe on any thread."""
        self._stopped.set()


def stay_active(attachment: Attachment) -> None:
    """Offers term 0 whenever no work is running, until the attachment is closed and the work has ended."""
    _log.warning("always-active mode is on: this process works without an election. Never use it in production.")
    while not attachment.closing or attachment.working():
        if not attachment.closing and not attachment.working():
            attachment.offer(Term(0, "default", math.inf))
        attachment.wakeup.wait(MAX_WAIT)
        attachment.check_loop()
