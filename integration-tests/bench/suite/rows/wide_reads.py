"""A cache's wide MGET beside its writers: atomic across three shards against split."""

from dataclasses import replace

from ..clients import fill_strings
from ..context import Context
from ..lines import Line, Target
from ..rounds import Side
from ..warmup import await_compilers
from .transactions import MultiKey, Shards

WIDTH = 100
KEY_COUNTS = (20_000, 200)
CONNECTIONS = 20
# One request in five writes a key that the others read.
REQUESTS = ("80 MGET" + " {key}" * WIDTH, "20 SET {key} {data}")


def wide_reads(context: Context) -> list[Line]:
    cluster = context.run_server(lambda: Shards(context.disk() / "cluster"))
    context.prepare(cluster)
    fill_strings(cluster, max(KEY_COUNTS))
    loads = [
        MultiKey(REQUESTS, keys, CONNECTIONS, name=f"atomic MGET, {WIDTH} of {keys} keys")
        for keys in KEY_COUNTS
    ]
    await_compilers(cluster, [*loads, replace(loads[0], atomic="no")], context.sizes)
    lines = []
    for atomic in loads:
        split = Side(cluster, replace(atomic, atomic="no"), "split")
        lines += context.throughput(Side(cluster, atomic), split, Target(0.4))
    return lines
