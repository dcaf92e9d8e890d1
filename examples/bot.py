"""Runs on only one host at a time. Usage: incumbent run --group bot -- python3 examples/bot.py"""
import os
import signal
import sys
import time

term = os.environ.get("INCUMBENT_TERM") or sys.exit("Usage: incumbent run --group bot -- python3 examples/bot.py")
stopping = False

def stop(*_):
    global stopping
    stopping = True

# Incumbent sends SIGTERM when leadership is about to end. Finish the current work, then exit.
signal.signal(signal.SIGTERM, stop)

while not stopping:
    print(f"running as leader (term {term})", flush=True)
    time.sleep(1)
print(f"stopped gracefully (term {term})", flush=True)
