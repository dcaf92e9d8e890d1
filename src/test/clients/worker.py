"""The test application for the Python client. SessionWorker.java describes what it prints."""

import os
import signal
import time

import incumbent

FAIL_AFTER_STEPS = int(os.environ.get("FAIL_AFTER_STEPS", "0"))


def report(event, term, nanoseconds):
    os.write(1, f"{event} {term.number} {nanoseconds // 1000}\n".encode())


def work(term):
    steps = 0
    now = time.time_ns()
    while term.active():
        report("step", term, now)
        time.sleep(0.01)
        steps += 1
        if steps == FAIL_AFTER_STEPS:
            break
        now = time.time_ns()
    report("stopping", term, time.time_ns())
    time.sleep(int(os.environ["STOP_MILLIS"]) / 1000)
    while os.path.exists(os.environ.get("HOLD_FILE", "")):
        time.sleep(0.01)
    report("stopped", term, time.time_ns())
    if FAIL_AFTER_STEPS:
        raise RuntimeError("out of order")


with incumbent.Session() as session:
    signal.signal(signal.SIGTERM, lambda *_: session.close())
    print("running", flush=True)
    if FAIL_AFTER_STEPS:
        session.run(work)
    else:
        for term in session.terms():
            work(term)
