"""One data node: a shard of one voter, so every write still goes through the log."""

from dataclasses import replace

from ..clients import GET, SET, fill_strings
from ..context import Context
from ..lines import Line, Target
from ..rounds import Side
from ..servers import EngramNode, Redis
from ..sizes import HEAP

VOLATILE_CASES = [
    (GET, 1, Target(1.0)),
    (SET, 1, Target(0.9)),
    (GET, 16, Target(1.5)),
    (SET, 16, None),
    (GET, 64, Target(2.0)),
    (SET, 64, None),
]


def volatile(context: Context) -> list[Line]:
    directory = context.tmpfs()
    ours = context.run_server(lambda: EngramNode("engram", directory / "engram", HEAP))
    peer = context.run_server(lambda: Redis("redis", directory / "redis"))
    for server in (ours, peer):
        fill_strings(server, context.sizes.keys)
    lines = []
    for base, pipeline, target in VOLATILE_CASES:
        load = replace(base, pipeline=pipeline, keys=context.sizes.keys)
        lines += context.throughput(Side(ours, load), Side(peer, load), target)
    return lines
