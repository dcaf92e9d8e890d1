from .support import ClientTest

PRELUDE = """
    import incumbent, multiprocessing, signal, time
    fork = multiprocessing.get_context("fork")
    session = incumbent.Session()
    session.close_on(signal.SIGTERM)
"""


class ForkTest(ClientTest):
    def test_child_dies_if_it_is_terminated_right_after_the_fork(self):
        script = """
            for _ in range(10):
                child = fork.Process(target=time.sleep, args=[10])
                child.start()
                child.terminate()
                child.join()
                assert child.exitcode == -signal.SIGTERM
        """
        self.launch(PRELUDE, script)
        self.assert_exits()

    def test_child_keeps_any_other_handler(self):
        script = """
            handler = lambda *_: session.close()
            signal.signal(signal.SIGTERM, handler)
            fork.Process(target=lambda: print(signal.getsignal(signal.SIGTERM) is handler)).start()
        """
        self.launch(PRELUDE, script)
        self.assert_exits("True\n")

    def test_child_that_runs_the_session_stops_gracefully(self):
        script = """
            def work(term):
                signal.raise_signal(signal.SIGTERM)
                print(term.active())
            fork.Process(target=session.run, args=[work]).start()
        """
        self.launch(PRELUDE, script)
        self.attach().send("RUN 7 600000")
        self.assert_exits("False\n")

    def test_child_cannot_use_a_running_session(self):
        script = """
            def child(term):
                try:
                    session.run(print)
                except RuntimeError as error:
                    print(term.active(), term.remaining(), error)
            for term in session.terms():
                fork.Process(target=child, args=[term]).start()
                session.close()
        """
        self.launch(PRELUDE, script)
        self.attach().send("RUN 7 600000")
        self.assert_prints("False 0.0 the parent process has used this Session")
