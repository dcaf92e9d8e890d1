"""The test application for the Python client. SessionWorker.java describes what it prints."""

import os
import signal
import time

import incumbent


def report(event, term, nanoseconds):
    os.write(1, f"{event} {term.number} {nanoseconds // 1000}\n".encode())


with incumbent.Session() as session:
    signal.signal(signal.SIGTERM, lambda *_: session.close())
    print("running", flush=True)
    for term in session.terms():
        now = time.time_ns()
        while term.active():
            report("step", term, now)
            time.sleep(0.01)
            now = time.time_ns()
        report("stopping", term, time.time_ns())
        time.sleep(int(os.environ["STOP_MILLIS"]) / 1000)
        report("stopped", term, time.time_ns())
