"""A small write across shards to a value of 40 MB, against the same write to one of 40 KB."""

from collections.abc import Callable
from dataclasses import dataclass, replace
from itertools import count

from ..clients import Load
from ..context import Context
from ..lines import Line, Target
from ..resp import Resp
from ..rounds import Side
from ..servers import Server
from .transactions import Shards, multi

LARGE, SMALL = "{b}large", "{b}small"
LARGE_BYTES, SMALL_BYTES = 40_000_000, 40_000
# So many different items that nearly every write changes its value.
ITEMS = 1_000_000_000
PADDING = "x" * 100


@dataclass(frozen=True)
class Kind:
    """KEY stands for the key. `grow` is a Lua call for element `i`, with `pad` as its content."""

    name: str
    write: str
    create: Callable[[int], str] | None = None
    grow: str = ""


KINDS = [
    Kind("bitmap", "BITFIELD KEY INCRBY u32 800 1", lambda size: f"SETRANGE KEY {size} x"),
    Kind("TTL of a string", "EXPIRE KEY 9999", lambda size: f"SETRANGE KEY {size} x"),
    Kind("Bloom filter", "BF.ADD KEY {number}", lambda size: f"BF.RESERVE KEY 0.04 {size}"),
    Kind("cuckoo filter", "CF.ADD KEY {number}", lambda size: f"CF.RESERVE KEY {size}"),
    Kind("count-min", "CMS.INCRBY KEY {key} 1", lambda size: f"CMS.INITBYDIM KEY {size // 20} 5"),
    Kind("top-k", "TOPK.ADD KEY {key}", lambda size: f"TOPK.RESERVE KEY 50 {size // 40} 5 0.9"),
    Kind(
        "hash with TTLs", "HINCRBY KEY n 1", grow="'HSETEX', KEY, 'EX', 9999, 'FIELDS', 1, i, pad"
    ),
    Kind("sorted set", "ZINCRBY KEY 1 member", grow="'ZADD', KEY, i, i .. pad"),
    Kind("list", "LMOVE KEY KEY LEFT RIGHT", grow="'RPUSH', KEY, pad"),
    Kind(
        "pending stream",
        "XADD KEY * f v ; XREADGROUP GROUP g c STREAMS KEY >",
        lambda _: "XGROUP CREATE KEY g 0 MKSTREAM",
        "'XCLAIM', KEY, 'g', 'c', 0, redis.call('XADD', KEY, '*', 'f', pad),"
        " 'FORCE', 'JUSTID', 'LASTID', redis.call('XADD', KEY, '*', 'f', 'v')",
    ),
    Kind(
        "JSON",
        "JSON.NUMINCRBY KEY $[0] 1",
        lambda _: "JSON.SET KEY $ [0]",
        "'JSON.ARRAPPEND', KEY, '$', cjson.encode(pad:rep(5))",
    ),
]


def build(client: Resp, kind: Kind, key: str, size: int) -> None:
    client.ask("DEL", key)
    if kind.create:
        client.ask(*kind.create(size).replace("KEY", key).split())
    script = (
        "local KEY, pad = KEYS[1], ARGV[3]"
        f" for i = tonumber(ARGV[1]), ARGV[2] - 1 do redis.call({kind.grow}) end"
    )
    batch = max(10, size // 10_000)
    for first in count(0, batch):
        if not kind.grow or int(str(client.ask("MEMORY", "USAGE", key) or 0)) >= size:
            return
        client.ask("EVAL", script, "1", key, str(first), str(first + batch), PADDING)


def load(kind: Kind, key: str) -> Load:
    body = "INCR {a}count ; " + kind.write.replace("KEY", key)
    return replace(multi(kind.name, body), connections=1, keys=ITEMS)


def compare(context: Context, cluster: Server, kind: Kind) -> Line:
    with Resp(cluster.port) as client:
        build(client, kind, LARGE, 10 * SMALL_BYTES if context.sizes.tiny else LARGE_BYTES)
        build(client, kind, SMALL, SMALL_BYTES)
    sides = [Side(cluster, load(kind, LARGE)), Side(cluster, load(kind, SMALL), "40 KB")]
    return context.measure(sides).against(
        "40 KB",
        target=Target(1.5, at_least=False),
        unit="ms",
        figure=lambda sample: 1000 / sample.rate,
    )


def large_values(context: Context) -> list[Line]:
    cluster = context.run_server(lambda: Shards(context.disk() / "cluster"))
    return [compare(context, cluster, kind) for kind in KINDS]
