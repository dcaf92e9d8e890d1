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

from ._local import TestTerm
from ._session import Session
from ._term import Term

__all__ = ["Session", "Term", "TestTerm"]
