"""What the clients of a primary notice when a replica returns that missed much of the log."""

import threading
import time

from ..clients import Load, fill_strings
from ..context import Context
from ..lines import Line, Target, compare
from ..resp import info
from ..servers import EngramZones
from .latency import MIXED, _p999

# Half of the highest load would leave nothing of the machine for a node that starts.
SHARE_OF_HIGHEST = 0.25
LARGE_VALUE_BYTES = 64 << 10
# So many values of that size are there; the rest of what is written overwrites them.
LARGE_VALUES = 2_000
POLL_SECONDS = 0.02


class Returning(threading.Thread):
    """Starts the replica that is away, and notes how long it takes to follow."""

    def __init__(self, server: EngramZones, port: int) -> None:
        super().__init__(daemon=True)
        self._server = server
        self._port = port
        self.seconds = 0.0

    def run(self) -> None:
        began = time.monotonic()
        self._server.start_missing()
        while info(self._port).get("master_link_status") != "up":
            time.sleep(POLL_SECONDS)
        self.seconds = time.monotonic() - began


def absence(context: Context) -> list[Line]:
    context.compaction = True
    sizes = context.sizes
    server = context.run_server(lambda: EngramZones(context.disk() / "engram"))
    fill_strings(server, sizes.keys)
    away = server.kill_replica()
    writes = Load(
        ("100 SET large:{number} {data}",), LARGE_VALUES, data_bytes=LARGE_VALUE_BYTES
    )
    writes.fill(server, (sizes.missed_megabytes << 20) // LARGE_VALUE_BYTES)
    context.say(f"{sizes.missed_megabytes} MB were written while a replica was away")
    rate = int(SHARE_OF_HIGHEST * context.capacity(server, Load(MIXED, sizes.keys, writes=True)))
    load = Load(MIXED, sizes.keys, rate=rate)
    # Snapshots and cuts of the log that the writes caused come to their end.
    time.sleep(sizes.settle_seconds)
    before = load.run(server, sizes.open_loop_seconds)
    returning = Returning(server, away)
    returning.start()
    during = load.run(server, sizes.open_loop_seconds)
    returning.join()
    after = load.run(server, sizes.open_loop_seconds)
    context.say(
        f"the replica followed after {returning.seconds:.1f} s; p99.9 of GET afterwards"
        f" {_p999(after)} ms"
    )
    line = compare(
        context.row,
        f"GET p99.9 while a replica returns, {rate:,}/s",
        "ms",
        [_p999(during)],
        "before",
        [_p999(before)],
        Target(2.0, at_least=False),
    )
    line.rounds = {"ours": [during], "peer": [before], "afterwards": [after]}
    return [line]
