import os
import queue
import threading

import incumbent

from .support import TIMEOUT, ClientTest


class DiagnosticsTest(ClientTest):
    def test_second_session_on_the_same_socket_warns(self):
        os.symlink(self.path, self.path + "-link")
        self.start(incumbent.Session(self.path), print)
        self.accept()
        self.assertTrue(self.warnings.empty())
        self.start(incumbent.Session(self.path + "-link"), print)
        self.assert_warns("only one of them will work at a time")

    def test_session_after_a_closed_one_does_not_warn(self):
        for _ in range(2):
            with incumbent.Session(self.path) as session:
                self.start(session, print)
                self.accept()
        self.assertTrue(self.warnings.empty())

    def test_second_loop_is_told_to_share_the_term(self):
        session = incumbent.Session(self.path)
        self.start(session, print)
        self.accept()
        with self.assertRaisesRegex(RuntimeError, "start all loops from one work function"):
            session.run(print)

    def test_logs_each_cause_once_per_outage(self):
        self.start(incumbent.Session(self.path), print)
        for cause in ("full", "invalid", "full"):
            self.accept().send(f"ERROR {cause}")
        peer = self.attach()
        peer.reply("WAIT")
        peer.send("ERROR invalid")
        for cause in ("full", "invalid", "invalid"):
            self.assert_warns(f"rejected the session: {cause}")

    def test_tracks_the_deadline_and_logs_a_miss_once(self):
        terms, done = queue.Queue(), threading.Event()
        self.start(incumbent.Session(self.path), lambda term: (terms.put(term), done.wait(TIMEOUT)))
        peer = self.grant()
        term = terms.get(timeout=TIMEOUT)
        self.assertTrue(600 - TIMEOUT < term.remaining() < 600)
        peer.reply("STOP 7 100000")
        self.assertTrue(100 - TIMEOUT < term.remaining() < 100)
        self.assertTrue(self.warnings.empty())

        peer.reply("STOP 7 0")
        self.assertEqual(term.remaining(), 0)
        self.assert_warns("term 7 missed its deadline")
        done.set()
        peer.reply_until_ended("STOP 7 0")
        self.assertTrue(self.warnings.empty())

    def test_logs_a_miss_if_the_work_held_the_gil_until_it_ended(self):
        self.launch("""
            import incumbent, sys
            def work(term):
                print("working")
                input()
                while term.remaining():
                    pass
            sys.setswitchinterval(600)
            incumbent.Session().run(work)
        """)
        peer = self.grant()
        self.assert_prints("working")
        peer.reply("STOP 7 300")
        self.proceed()
        self.assert_prints("term 7 missed its deadline")
