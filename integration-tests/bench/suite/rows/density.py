"""How many items fit into one memory limit: a full node against a Valkey that fills the limit."""

import subprocess
from collections.abc import Callable
from dataclasses import dataclass

from ..context import Context
from ..lines import Line, Target, compare
from ..resp import Resp, RespError, info
from ..servers import ROOT, EngramNode, Redis, Server

MB = 1 << 20
LIMITS_MB = (1024, 4096)
# Valkey grows in proportion to its items, so it is filled only this far.
SAMPLE_MB = 512
QUICK_LIMIT_MB = 600
QUICK_SAMPLE_MB = 64
BYTES_PER_CALL = 256 << 10

# ARGV: the number of the first key, how many keys, and how many bytes a value or element has.
SCRIPT = """#!lua
local padding = ('x'):rep(ARGV[3] - 8)
local function text(number) return string.format('%%08d', number) .. padding end
for number = ARGV[1], ARGV[1] + ARGV[2] - 1 do
  local key = string.format('key:%%012d', number)
  %s
end
"""
FIVE = "text(1), text(2), text(3), text(4), text(5)"
FIELDS = ", ".join(f"'field:0{number}', text({number})" for number in range(5))


@dataclass(frozen=True)
class Shape:
    name: str
    # Lua that writes one key.
    write: str
    item_bytes: int
    items_per_key: int
    # The least ratio at each of LIMITS_MB.
    targets: tuple[float, float]


SHAPES = [
    Shape("strings of 16 B", "redis.call('SET', key, text(0))", 16, 1, (0.55, 0.78)),
    Shape("strings of 100 B", "redis.call('SET', key, text(0))", 100, 1, (0.55, 0.78)),
    Shape("fields of small hashes", f"redis.call('HSET', key, {FIELDS})", 16, 5, (0.55, 0.78)),
    Shape("members of small sets", f"redis.call('SADD', key, {FIVE})", 16, 5, (0.55, 0.78)),
    Shape(
        "members of large sorted sets",
        "for i = 1, 20000 do redis.call('ZADD', key, i * 7919 % 100003, text(i)) end",
        16,
        20_000,
        (0.8, 1.1),
    ),
    Shape("strings of 1 MiB", "redis.call('SET', key, text(0))", MB, 1, (0.5, 0.75)),
]


def _fill(server: Server, shape: Shape, is_enough: Callable[[], bool]) -> int:
    """Writes until that holds or memory is full, and returns the number of items."""
    keys = max(1, BYTES_PER_CALL // (shape.items_per_key * (shape.item_bytes + 32)))
    with Resp(server.port) as client:
        client.ask("FLUSHALL", "SYNC")
        script = str(client.ask("SCRIPT", "LOAD", SCRIPT % shape.write))
        first = 0
        try:
            while not is_enough():
                client.ask("EVALSHA", script, "0", str(first), str(keys), str(shape.item_bytes))
                first += keys
        except RespError as error:
            if not str(error).startswith("OOM"):
                raise
        return int(str(client.ask("DBSIZE"))) * shape.items_per_key


def _heap_mb(limit_mb: int) -> int:
    call = f'. "$0"; heap_for_limit_mb {limit_mb} node'
    return int(subprocess.check_output(["bash", "-c", call, ROOT / "deploy/launcher/heap.sh"]))


def _engram_items(context: Context, shape: Shape, limit_mb: int) -> int:
    options = f"-Dengram.memoryLimitMb={limit_mb}"
    with Context(context.row, context.sizes, context.disk(), keep=False) as own:
        server = own.run_server(
            lambda: EngramNode("engram", own.disk() / "engram", f"{_heap_mb(limit_mb)}m", options)
        )
        server.stop_compaction()
        items = _fill(server, shape, lambda: False)
        used_mb = int(info(server.port, "memory")["used_memory"]) // MB
        context.say(f"{shape.name}: {used_mb} MB of data, {server.resident_bytes() // MB} resident")
        return items


def _valkey_bytes(context: Context, shape: Shape) -> tuple[int, float]:
    """The resident size of an empty server, and what each item adds."""
    sample_bytes = (QUICK_SAMPLE_MB if context.sizes.tiny else SAMPLE_MB) * MB
    server = Redis("valkey", context.disk() / "valkey", program="valkey-server")
    try:
        empty = server.resident_bytes()
        items = _fill(server, shape, lambda: server.resident_bytes() >= sample_bytes)
        return empty, (server.resident_bytes() - empty) / items
    finally:
        server.stop()


def density(context: Context) -> list[Line]:
    lines = []
    for shape in SHAPES:
        empty, each = _valkey_bytes(context, shape)
        limits = (QUICK_LIMIT_MB,) if context.sizes.tiny else LIMITS_MB
        for limit_mb, target in zip(limits, shape.targets, strict=False):
            lines.append(
                compare(
                    context.row,
                    f"{shape.name} in {limit_mb:,} MB",
                    "items",
                    [_engram_items(context, shape, limit_mb)],
                    "valkey",
                    [(limit_mb * MB - empty) / each],
                    None if context.sizes.tiny else Target(target),
                )
            )
    return lines
