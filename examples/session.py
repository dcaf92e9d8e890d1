"""Works only while this replica is the active one. Usage: INCUMBENT_APPLICATION_SOCKET=PATH python3 session.py"""
import signal

import incumbent

def work(term):
    while term.active():
        print(f"working (term {term.number})", flush=True)
        term.sleep(1)
    print(f"stopped (term {term.number})", flush=True)

with incumbent.Session() as session:
    # Stop the work and hand over before the process exits.
    session.close_on(signal.SIGINT, signal.SIGTERM)

    session.run(work)  # Calls work whenever this replica becomes the active one.
