import asyncio

import incumbent

from .support import ClientTest

PRELUDE = """
    import asyncio, incumbent, sys
    session = incumbent.Session()

    async def work(term):
        try:
            print("working")
            await asyncio.Future()
        finally:
            print("cleaning")
            await asyncio.to_thread(input)
            print("cleaned")

    def blocking(term):
        print("working")
        term.sleep(600)
        print("cleaning")
        input()
        print("cleaned")

    async def serve(work):
        async with session.running(work):
            await asyncio.Future()
"""


class AsyncioTest(ClientTest):
    def start_work(self, script):
        self.launch(PRELUDE, script)
        peer = self.grant()
        self.assert_prints("working")
        return peer

    def assert_holds_term_during_cleanup(self, peer, request="STOPPING 7"):
        self.assert_prints("cleaning")
        for _ in range(100):
            self.assertEqual(peer.reply("STOP 7 600000"), request)
        self.proceed()
        self.assert_prints("cleaned")

    def assert_confirms_after_cleanup(self, script):
        peer = self.start_work(script)
        peer.reply("STOP 7 600000")
        self.assert_holds_term_during_cleanup(peer)
        self.assertEqual(peer.reply_until_ended("STOP 7 600000"), "IDLE strict")
        peer.send("RUN 8 600000")
        self.assert_prints("working")

    def test_confirms_a_stop_after_the_cleanup(self):
        self.assert_confirms_after_cleanup("asyncio.run(serve(work))")

    def test_waits_for_a_task_group(self):
        self.assert_confirms_after_cleanup("""
            async def parent(term):
                async with asyncio.TaskGroup() as group:
                    group.create_task(work(term))
            asyncio.run(serve(parent))
        """)

    def test_blocked_loop_delays_the_confirmation_but_not_the_requests(self):
        self.assert_confirms_after_cleanup("""
            async def work(term):
                blocking(term)
            asyncio.run(serve(work))
        """)

    def test_cancellation_waits_for_a_thread(self):
        peer = self.start_work("""
            async def work(term):
                try:
                    await term.to_thread(blocking, term=term)
                except asyncio.CancelledError:
                    print("canceled")
            asyncio.run(serve(work))
        """)
        peer.reply("STOP 7 600000")
        self.assert_holds_term_during_cleanup(peer)
        self.assert_prints("canceled")

    def test_failure_stops_and_waits_for_an_abandoned_thread(self):
        peer = self.start_work("""
            import logging
            logging.disable()
            async def work(term):
                await asyncio.gather(term.to_thread(blocking, term), term.to_thread(lambda: int(input())))
            asyncio.run(serve(work))
        """)
        self.proceed()
        self.assert_holds_term_during_cleanup(peer, "FAILING 7")
        self.assertEqual(peer.reply_until_ended("STOP 7 600000"), "FAILED 7")
        self.assertEqual(peer.reply("WAIT"), "IDLE strict")

    def test_thread_does_not_hide_the_failure_of_a_sibling_task(self):
        peer = self.start_work("""
            import logging
            logging.disable()
            async def work(term):
                async with asyncio.TaskGroup() as group:
                    group.create_task(term.to_thread(blocking, term))
                    group.create_task(term.to_thread(lambda: next(iter(input()[:0]))))  # raises StopIteration
            asyncio.run(serve(work))
        """)
        self.proceed()
        self.assert_holds_term_during_cleanup(peer, "FAILING 7")
        self.assertEqual(peer.reply_until_ended("STOP 7 600000"), "FAILED 7")

    def test_cancellation_spares_the_cleanup_of_work_that_has_seen_the_stop(self):
        self.assert_confirms_after_cleanup("""
            async def work(term):
                print("working")
                term.sleep(600)
                print("cleaning")
                await asyncio.to_thread(input)
                print("cleaned")
            asyncio.run(serve(work))
        """)

    def test_work_that_has_seen_the_stop_is_canceled_near_its_deadline(self):
        peer = self.start_work("""
            async def work(term):
                print("working")
                term.sleep(600)
                await asyncio.Future()
            asyncio.run(serve(work))
        """)
        self.assertEqual(peer.reply_until_ended("STOP 7 900"), "IDLE strict")

    def test_work_that_has_seen_the_stop_is_canceled_when_the_instance_asks(self):
        peer = self.start_work("""
            async def work(term):
                print("working")
                term.sleep(600)
                await asyncio.Future()
            asyncio.run(serve(work))
        """)
        self.assertEqual(peer.reply_until_ended("STOP 7 600000 interrupt"), "IDLE strict")

    def test_cancels_again_when_the_instance_asks(self):
        peer = self.start_work("asyncio.run(serve(work))")
        self.assertEqual(peer.reply_until_ended("STOP 7 600000 interrupt"), "IDLE strict")

    def test_announces_a_shutdown_before_the_server_leaves_the_block(self):
        self.launch(
            PRELUDE,
            """
            signal.signal(signal.SIGTERM, lambda *_: print("draining"))
            asyncio.run(serve(work))
            """,
        )
        peer = self.attach("closing")
        self.assertEqual(peer.reply("RUN 7 600000"), "WORKING 7")
        self.assert_prints("working")
        self.process.terminate()
        self.assert_prints("draining")
        self.assertEqual(peer.reply("RUN 7 600000"), "WORKING 7 closing")

    def test_coroutine_that_run_cannot_await_is_a_failure(self):
        self.launch(PRELUDE, "session.run(lambda term: work(term))")
        self.assertEqual(self.attach().reply_until_ended("RUN 7 600000"), "FAILED 7")

    def test_cancellation_without_a_stop_is_a_failure(self):
        self.launch(PRELUDE, "async def work(term): raise asyncio.CancelledError\n", "asyncio.run(serve(work))")
        self.assertEqual(self.attach().reply_until_ended("RUN 7 600000"), "FAILED 7")
        self.assert_prints("the work failed")

    def test_exit_code_propagates_and_is_a_failure(self):
        self.launch(PRELUDE, "async def work(term): sys.exit(3)\n", "asyncio.run(serve(work))")
        peer = self.attach()
        peer.send("RUN 7 600000")
        self.assertIn("FAILED 7", list(iter(peer.read, "")))
        self.assert_exits(code=3)

    def test_cancels_again_after_the_deadline(self):
        peer = self.start_work("asyncio.run(serve(work))")
        peer.reply("STOP 7 0")
        peer.send("STOP 7 0")
        self.assertEqual(peer.read(), "IDLE strict")

    def test_repeated_cancellation_of_the_block_does_not_interrupt_the_cleanup(self):
        peer = self.start_work("""
            async def main():
                task = asyncio.create_task(serve(work))
                await asyncio.to_thread(input)
                for _ in range(10):
                    task.cancel()
                    await asyncio.sleep(0)
                await asyncio.wait([task])
                print(task.cancelled())
            asyncio.run(main())
        """)
        self.proceed()
        self.assert_holds_term_during_cleanup(peer)
        self.assert_exits("True\n")

    def test_canceling_all_tasks_is_a_graceful_stop(self):
        peer = self.start_work("""
            async def main():
                task = asyncio.create_task(serve(work))
                await asyncio.to_thread(input)
                # asyncio.run() does this in an arbitrary order. Here, the work comes first.
                others = asyncio.all_tasks() - {asyncio.current_task()}
                for other in sorted(others, key=asyncio.Task.get_name, reverse=True):
                    other.cancel()
                await asyncio.wait(others)
            asyncio.run(main())
        """)
        self.proceed()
        self.assert_holds_term_during_cleanup(peer)
        self.assert_exits()

    def test_synchronous_exit_on_the_loop_neither_blocks_nor_confirms(self):
        peer = self.start_work("""
            async def main():
                async with session.running(work):
                    with session:
                        await asyncio.to_thread(input)
            asyncio.run(main())
        """)
        self.proceed()
        self.assert_holds_term_during_cleanup(peer)
        self.assert_exits()

    def test_detaches_if_the_loop_closes_first(self):
        peer = self.start_work("""
            loop = asyncio.new_event_loop()
            task = loop.create_task(serve(work))
            loop.run_until_complete(asyncio.to_thread(input))
            loop.close()
            input()
        """)
        self.proceed()
        self.assertEqual(peer.read(), "")
        self.assertIsNone(self.process.poll())

    def test_session_serves_successive_lifespans(self):
        session = incumbent.Session(always_active=True)

        async def lifespan():
            terms = asyncio.Queue()
            async with session.running(terms.put):
                return await asyncio.wait_for(terms.get(), 30)

        self.assertIsNot(asyncio.run(lifespan()), asyncio.run(lifespan()))

    def test_rejects_synchronous_work(self):
        with self.assertRaisesRegex(TypeError, "must be an async function"):
            asyncio.run(incumbent.Session(self.path).running(print).__aenter__())
