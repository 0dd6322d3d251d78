"""How long endpoints take to recover many links, each of which has a write in flight."""

import time
from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass

from ..context import Context
from ..counters import Counters
from ..lines import Line, Target, alone, compare
from ..processes import free_ports
from ..proxies import engram_endpoint
from ..servers import EngramZones
from ..sizes import NODES

LINKS, TINY_LINKS = 10_000, 200
ENDPOINTS = 2
WARM_UP_INCREMENTS = 5
# Much shorter than an election.
QUIET_SECONDS = 0.05
FLAGS = ("--heap", "1g", "--set", "maxclients=18000")


@dataclass(frozen=True)
class Trial:
    # One increment on every connection, without a failure.
    healthy_seconds: float
    # From the kill to the last reply.
    recovery_seconds: float


def _trial(cluster: EngramZones, ports: list[int], links: int) -> Trial:
    with closing(Counters()) as counters:
        for number in range(links):
            counters.connect(ports[number % len(ports)])
        for _ in range(WARM_UP_INCREMENTS):
            began = time.monotonic()
            counters.increment_all()
        healthy = time.monotonic() - began

        # Some increments are then committed but unanswered, and others have not run.
        counters.send()
        began = time.monotonic()
        cluster.kill_primary()
        # Clients that the old primary has still answered must also wait for the new one.
        while counters.receive(QUIET_SECONDS):
            pass
        counters.send()
        counters.await_all()
        recovery = time.monotonic() - began
        # An increment that ran again after its reply would show here.
        counters.increment_all()
    cluster.start_missing()
    return Trial(healthy, recovery)


def _measure(
    context: Context, cluster: EngramZones, path: str, ports: Callable[[], list[int]]
) -> list[Line]:
    count = TINY_LINKS if context.sizes.tiny else LINKS

    def trial(links: int) -> Trial:
        result = _trial(cluster, ports(), links)
        context.say(f"{path}: {links:,} links recovered in {result.recovery_seconds:.2f} s")
        return result

    many, few = context.interleave([count, ENDPOINTS], trial)
    ours, base = ([each.recovery_seconds for each in trials] for trials in (many, few))
    added = [a - b for a, b in zip(ours, base)]
    work = f"{path}, {count:,} links"
    target = Target(1.0, at_least=False, of_ratio=False)
    return [
        compare(context.row, f"{work}: kill to last reply", "s", ours, "2 links", base),
        alone(context.row, f"{work}: more than for 2 links", "s", added, target),
        alone(context.row, f"{work}: no failure", "s", [each.healthy_seconds for each in many]),
    ]


def links(context: Context) -> list[Line]:
    flags = (*FLAGS, "--endpoint-port", str(free_ports(NODES)))
    cluster = context.run_server(lambda: EngramZones(context.disk() / "cluster", *flags))
    lines = _measure(context, cluster, "nodes", cluster.replica_endpoints)
    sidecars = [engram_endpoint(context, cluster).port for _ in range(ENDPOINTS)]
    return lines + _measure(context, cluster, "engram endpoint", lambda: sidecars)
