"""How long a client of a surviving endpoint waits when the primary dies or falls silent."""

import os
import signal
import time
from contextlib import closing

from ..context import Context
from ..counters import Counters
from ..lines import Line, Target, alone
from ..processes import free_ports
from ..servers import EngramZones
from ..sizes import NODES

TRIALS, TINY_TRIALS = 20, 1
# Lets the node that has returned from the last trial catch up.
STEADY_SECONDS = 1.0
PAUSE_SECONDS = 0.002
# The primary may still answer this many increments after the signal was sent.
LATE_INCREMENTS = 5
FAILURES = (("kill -9", signal.SIGKILL, 0.33), ("a silence", signal.SIGSTOP, 0.5))


def _longest_wait(counters: Counters) -> float:
    waits = []
    for _ in range(LATE_INCREMENTS):
        began = time.monotonic()
        counters.increment_all()
        waits.append(time.monotonic() - began)
    return max(waits)


def _trial(cluster: EngramZones, failure: signal.Signals, number: int) -> float:
    endpoints = cluster.replica_endpoints()
    primary = cluster.primary_pid()
    with closing(Counters()) as counters:
        counters.connect(endpoints[number % len(endpoints)])
        end = time.monotonic() + STEADY_SECONDS
        while time.monotonic() < end:
            time.sleep(PAUSE_SECONDS)
            counters.increment_all()
        os.kill(primary, failure)
        try:
            wait = _longest_wait(counters)
        finally:
            if failure == signal.SIGSTOP:
                os.kill(primary, signal.SIGCONT)
    cluster.start_missing()
    return wait


def outage(context: Context) -> list[Line]:
    flags = ("--endpoint-port", str(free_ports(NODES)))
    cluster = context.run_server(lambda: EngramZones(context.disk() / "cluster", *flags))
    trials = range(TINY_TRIALS if context.sizes.tiny else TRIALS)
    lines = []
    for name, failure, limit in FAILURES:
        waits = [_trial(cluster, failure, number) for number in trials]
        context.say(f"{name}: {' '.join(f'{wait:.2f}' for wait in waits)} s")
        target = Target(limit, at_least=False, of_ratio=False)
        lines.append(alone(context.row, f"wait for INCR after {name}", "s", waits, target))
    return lines
