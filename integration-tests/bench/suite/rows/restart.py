"""What the retained log adds to the restart of a cluster that holds little data."""

import time
from dataclasses import replace

from ..context import Context
from ..lines import Line, Target, compare
from ..servers import EngramZones
from .workloads import SET_PIPELINED

# About 1 MB.
WRITES = replace(SET_PIPELINED, keys=10_000)


def _restart_seconds(cluster: EngramZones) -> float:
    cluster.kill_all()
    began = time.monotonic()
    cluster.start_missing()
    return time.monotonic() - began


def restart(context: Context) -> list[Line]:
    empty, written = (
        context.run_server(lambda: EngramZones(context.disk() / "engram")) for _ in range(2)
    )
    seconds = context.sizes.sustained_seconds
    WRITES.run(written, seconds)
    ours, theirs = context.interleave([written, empty], _restart_seconds)
    work = f"restart of three nodes with 1 MB, after {seconds:.0f} s of writes"
    return [compare(context.row, work, "s", ours, "empty", theirs, Target(1.3, at_least=False))]
