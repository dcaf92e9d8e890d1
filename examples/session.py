"""Works only while this replica is the active one. Usage: INCUMBENT_APPLICATION_SOCKET=PATH python3 session.py"""
import signal

import incumbent

with incumbent.Session() as session:
    # Stop the work and hand over before the process exits.
    signal.signal(signal.SIGINT, lambda *_: session.close())
    signal.signal(signal.SIGTERM, lambda *_: session.close())

    for term in session.terms():  # Waits until this replica is the active one.
        while term.active():
            print(f"working (term {term.number})", flush=True)
            term.sleep(1)
        print(f"stopped (term {term.number})", flush=True)
