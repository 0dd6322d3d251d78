"""Whether a server with many keys is as fast as one with few."""

from dataclasses import replace

from ..clients import GET, SET, fill_strings
from ..context import Context
from ..lines import Line, Target
from ..rounds import Side
from ..servers import EngramNode, Redis
from ..sizes import LARGE_HEAP

PIPELINE = 16


def growth(context: Context) -> list[Line]:
    sizes = context.sizes
    directory = context.tmpfs()
    counts = (sizes.most_keys, sizes.few_keys)
    ours = []
    peers = []
    for count in counts:
        home = directory / f"engram-{count}"
        name = f"engram {count:,}"
        ours.append(context.run_server(lambda: EngramNode(name, home, LARGE_HEAP)))
        home = directory / f"redis-{count}"
        name = f"redis {count:,}"
        peers.append(context.run_server(lambda: Redis(name, home)))
        for server in (ours[-1], peers[-1]):
            fill_strings(server, count)
    lines = []
    for base in (GET, SET):
        loads = [replace(base, pipeline=PIPELINE, keys=count) for count in counts]
        sides = [Side(server, load) for server, load in zip(ours, loads)]
        sides += [Side(server, load) for server, load in zip(peers, loads)]
        rounds = context.measure(sides)
        lines += rounds.over_floor()
        for who, (many, few), target in (("Engram", ours, Target(0.8)), ("Redis", peers, None)):
            work = f"{who}: {loads[0].label()}, {counts[0]:,} keys"
            lines.append(rounds.against(few.name, side=many.name, work=work, target=target))
    return lines
