"""Decides which exceptions of the work count as failures."""

import logging

from ._term import Term

_log = logging.getLogger("incumbent")


def is_graceful(error: object) -> bool:
    if isinstance(error, SystemExit):
        return error.code in (None, 0)
    return error is None or isinstance(error, KeyboardInterrupt)


def report_exception(term: Term, error: BaseException) -> None:
    term._failed = term.active()
    if term._failed:
        _log.error("the work failed, so this process gives up term %d", term.number, exc_info=error)
    else:
        _log.warning("the work under term %d raised an exception while it was stopping", term.number, exc_info=error)
