import os
import re
import time
from unittest import mock

import incumbent

from .support import ROOT, ClientTest

MODE = "INCUMBENT_APPLICATION_ALWAYS_ACTIVE"
SOCKET = "INCUMBENT_APPLICATION_SOCKET"


class LocalTest(ClientTest):
    def test_variable_enables_always_active_mode(self):
        os.environ.update({MODE: "True", SOCKET: ""})
        with incumbent.Session() as session:
            terms = session.terms()
            term = next(terms)
            self.assertEqual((term.number, term.group, term.active(), term.remaining()), (0, "default", True, 86400))
            self.assert_warns("always-active mode is on")
            session.close()
            self.assertFalse(term.active())
            self.assertEqual(list(terms), [])

    def test_failed_work_restarts_after_a_second(self):
        session = incumbent.Session(always_active=True)
        steps = iter([lambda: 1 / 0, session.close])
        started_at = time.monotonic()
        session.run(lambda _: next(steps)())
        self.assertGreater(time.monotonic() - started_at, 0.99)

    def test_rejects_missing_invalid_and_conflicting_settings(self):
        for environment, arguments, message in [
            ({MODE: ""}, {}, "no session socket"),
            ({MODE: "FALSE"}, {}, "no session socket"),
            ({MODE: "true"}, {"always_active": False}, "no session socket"),
            ({MODE: "1"}, {}, f"{MODE} must be true or false, but it is '1'"),
            ({}, {"always_active": "false"}, "must be True, False or None"),
            ({MODE: "true"}, {"path": "s"}, f"{MODE}=true conflicts with the socket path s: remove"),
            ({MODE: "true", SOCKET: "s"}, {"path": ""}, f"{MODE}=true conflicts with {SOCKET}=s: remove"),
            ({SOCKET: "s"}, {"always_active": True}, f"always_active=True conflicts with {SOCKET}=s: remove"),
        ]:
            with self.subTest(message), mock.patch.dict(os.environ, environment):
                self.assertRaisesRegex((TypeError, ValueError), message, incumbent.Session, **arguments)

    def test_unit_test_in_the_readme_passes(self):
        example = re.search(r"(?s)## Unit tests.*?```python\n(.*?)```", (ROOT / "README.md").read_text())[1]
        self.launch(example, "test_orders_carry_the_term()")
        self.assert_exits()
