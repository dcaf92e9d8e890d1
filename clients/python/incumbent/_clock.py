"""The clock for deadlines. All times and durations in this package are in seconds."""

import math
import time

MAX_WAIT = 0.25  # Timeouts do not count suspension, so every wait checks the clock at least this often.

_CLOCK: int | None = getattr(time, "CLOCK_BOOTTIME", None)
_wall_clock_lead = -math.inf


def read_clock() -> float:
    """Reads a monotonic clock that also follows the wall clock forward, which alone counts a frozen virtual machine."""
    global _wall_clock_lead
    wall = time.time()  # Read it first, so that a pause between the two readings cannot look like a jump.
    monotonic = time.monotonic() if _CLOCK is None else time.clock_gettime(_CLOCK)
    lead = _wall_clock_lead = max(_wall_clock_lead, wall - monotonic)
    return monotonic + lead
