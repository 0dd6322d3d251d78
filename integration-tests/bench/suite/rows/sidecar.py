"""`engram endpoint` against twemproxy, both in front of the same primary."""

from dataclasses import replace

from ..clients import GET, SET, fill_strings
from ..context import Context
from ..lines import Line, compare
from ..processes import resident_bytes
from ..proxies import engram_endpoint, nutcracker
from ..rounds import Side
from ..servers import EngramZones
from ..sizes import KEYS

LOADS = [replace(load, pipeline=pipeline) for pipeline in (16, 1) for load in (SET, GET)]


def sidecar(context: Context) -> list[Line]:
    flags = ("--heap", "1g", "--election-timeout-ms", "2000")
    cluster = context.run_server(lambda: EngramZones(context.disk() / "cluster", *flags))
    ours, peer = engram_endpoint(context, cluster), nutcracker(context, cluster)

    def resident(when: str) -> Line:
        own, other = ([resident_bytes(front.pids()[0]) / 1e6] for front in (ours, peer))
        return compare(context.row, f"resident size {when}", "MB", own, peer.name, other)

    lines = [resident("at the start")]
    fill_strings(cluster, KEYS)
    for load in LOADS:
        sides = [Side(ours, load), Side(peer, load), Side(cluster, load, "direct")]
        rounds = context.measure(sides)
        lines += [*rounds.lines(peer.name), rounds.against("direct")]
    return [*lines, resident("after the loads")]
