"""Warnings about problems that the client never raises."""

import contextlib
import logging
import os
from collections.abc import Iterator

from ._attachment import Attachment
from ._clock import read_clock

_log = logging.getLogger("incumbent")

_MAX_CAUSES = 16  # The limit per outage. A cause can quote a response, so there is no natural one.

_sockets_in_use: dict[Attachment, str] = {}
os.register_at_fork(after_in_child=_sockets_in_use.clear)


class Diagnostics:
    """Logs each problem of an attachment once. It runs on the attachment's private thread."""

    def __init__(self, path: str, attachment: Attachment) -> None:
        self._path = path
        self._attachment = attachment
        self._causes: set[str] = set()
        self._overdue_term: int | None = None

    @contextlib.contextmanager
    def registered(self) -> Iterator[None]:
        """Marks the socket as in use, and warns if another session of this process also uses it."""
        path = self._path
        with contextlib.suppress(OSError, ValueError):  # Connecting reports what is wrong with the path.
            path = os.path.realpath(path)
        _sockets_in_use[self._attachment] = path
        try:
            if sum(used == path and not user.closing for user, used in _sockets_in_use.copy().items()) > 1:
                _log.warning(
                    "this process already has a session on %s, and only one of them will work at a time. Start all "
                    "loops from one work function, or use a separate election group for independent work.",
                    self._path,
                )
            yield
        finally:
            _sockets_in_use.pop(self._attachment, None)

    def connection_failed(self, error: Exception) -> None:
        level = logging.DEBUG
        if str(error) not in self._causes and len(self._causes) < _MAX_CAUSES:
            self._causes.add(str(error))
            level = logging.WARNING
        _log.log(level, "no session with the Incumbent instance at %s; retrying: %s", self._path, error)

    def connection_restored(self) -> None:
        self._causes.clear()
        _log.info("attached to the Incumbent instance at %s", self._path)

    def check_deadline(self) -> None:
        """Warns if the work is running past its deadline, or did so while this thread could not run."""
        term = self._attachment.term
        if term is None or term.number == self._overdue_term:
            return
        if min(read_clock(), term._busy_until) > term._deadline:
            self._overdue_term = term.number
            _log.warning(
                "the work under term %d missed its deadline, so another replica may have been active at the same "
                "time. Check for long steps, process pauses, and calls that hold the GIL or block the event loop.",
                term.number,
            )
