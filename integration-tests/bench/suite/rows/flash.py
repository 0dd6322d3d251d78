"""A node with five times its memory in data, against Kvrocks and against a node without a tier."""

import contextlib
import os
import socket
from dataclasses import replace
from pathlib import Path

from .. import resp
from ..clients import Load, Sample
from ..context import Context
from ..lines import Line, Target
from ..processes import BenchError, free_ports
from ..rounds import Side
from ..servers import START_SECONDS, EngramNode, Lone, Server

HEAP_MB = 256
ROCKSDB_MB = 32
VALUE_BYTES = 1024
# Each group of keys is as large as maxmemory.
GROUPS = 5
FILL_PIPELINE = 256
# So many that a hot request rarely waits for a cold one on its own connection.
OPEN_LOOP_CONNECTIONS = 200

HOT = ("100 GET 0:{number}",)
UNIFORM = tuple(f"20 GET {group}:{{number}}" for group in range(GROUPS))
SKEWED = ("80 GET 0:{number}", *(f"5 GET {group}:{{number}}" for group in range(1, GROUPS)))
# The generator reports latency by the spelling of the command, and a sample has that of the first.
BESIDE_HOT = ("50 GET 0:{number}", "50 get 0:{number}")
BESIDE_COLD = (
    "50 GET 0:{number}",
    *(f"{percent} get {group}:{{number}}" for group, percent in enumerate((12, 13, 12, 13), 1)),
)


class Kvrocks(Lone):
    """Its block cache alone has the memory of Engram's heap and RocksDB together."""

    name = "kvrocks"

    def __init__(self, directory: Path) -> None:
        self.port = free_ports(1)
        command = ["kvrocks", "--bind", "127.0.0.1", "--port", str(self.port)]
        command += ["--dir", str(directory), "--workers", str(os.cpu_count())]
        command += ["--rocksdb.block_cache_size", str(HEAP_MB + ROCKSDB_MB)]
        self._start(command, directory / "output", {})


def fill(server: Server, groups: range, keys: int) -> None:
    """Writes random values; the load generator's would compress to nothing."""
    request = b"*3\r\n$3\r\nSET\r\n$14\r\n%d:%012d\r\n$%d\r\n%s\r\n"
    with socket.create_connection(("127.0.0.1", server.port), START_SECONDS) as connection:
        replies = connection.makefile("rb")
        for group in groups:
            for first in range(0, keys, FILL_PIPELINE):
                numbers = range(first, min(keys, first + FILL_PIPELINE))
                connection.sendall(
                    b"".join(
                        request % (group, number, VALUE_BYTES, os.urandom(VALUE_BYTES))
                        for number in numbers
                    )
                )
                for _ in numbers:
                    if (reply := replies.readline()) != b"+OK\r\n":
                        raise BenchError(f"{server.name} refused a SET: {reply!r}")


def start_engram(context: Context, name: str, *flags: str) -> EngramNode:
    # Snapshots of the fill would run into the measurements.
    flags = (*flags, "--snapshot-log-size", "0")
    directory = context.disk() / "node"
    return context.run_server(lambda: EngramNode(name, directory, f"{HEAP_MB}m", flags=flags))


def cache_tables(server: Server) -> None:
    """Reads the server's RocksDB tables: some kernels drop idle pages within seconds."""
    buffer = bytearray(1 << 20)
    for link in Path(f"/proc/{server.pids()[0]}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            if link.readlink().suffix == ".sst":
                with link.readlink().open("rb", buffering=0) as table:
                    while table.readinto(buffer):
                        pass


def tier_hits(server: Server) -> tuple[int, int]:
    fields = resp.info(server.port)
    return int(fields.get("tier_memory_hits", 0)), int(fields.get("tier_flash_hits", 0))


class FlashLoad(Load):
    """Each run starts with all tables in the page cache."""

    def run(self, server: Server, seconds: float) -> Sample:
        cache_tables(server)
        before = tier_hits(server)
        sample = super().run(server, seconds)
        memory, cold = (new - old for new, old in zip(tier_hits(server), before, strict=True))
        sample.details["from_flash"] = cold / max(1, memory + cold)
        return sample


def throughput(
    context: Context, work: str, load: Load, tiered: Server, peer: Server, target: float
) -> Line:
    (line,) = context.throughput(Side(tiered, load), Side(peer, load), Target(target))
    line.work = f"{work} {load.label().split(maxsplit=1)[1]}, {{:.0%}} from flash"
    line.conditions = [sample.details["from_flash"] for sample in line.rounds["ours"]]
    return line


def memory_mb(context: Context) -> int:
    return 8 if context.sizes.tiny else HEAP_MB // 2


def start_tiered(context: Context) -> tuple[EngramNode, int]:
    """Returns a filled node, and the number of keys in each group."""
    limit = memory_mb(context)
    keys = (limit << 20) // VALUE_BYTES
    flags = ("--maxmemory", f"{limit}mb", "--flash-size", f"{8 * limit}mb")
    tiered = start_engram(context, "engram", *flags)
    fill(tiered, range(GROUPS), keys)
    return tiered, keys


def hot_reads(context: Context) -> list[Line]:
    """More requests alone raise the p99, so they are also measured with hot keys."""
    server, keys = start_tiered(context)
    hot_keys = keys // 4
    # Several passes over the hot keys bring them back into memory.
    FlashLoad(HOT, hot_keys, pipeline=16).run(server, context.sizes.long_round_seconds)
    mix = FlashLoad(BESIDE_COLD, hot_keys, OPEN_LOOP_CONNECTIONS)
    half = int(context.capacity(server, mix) / 2)
    sides = [
        Side(server, replace(mix, rate=half)),
        Side(server, replace(mix, requests=HOT, rate=half // 2), "alone"),
        Side(server, replace(mix, requests=BESIDE_HOT, rate=half), "beside hot"),
    ]
    rounds = context.measure(sides, context.sizes.long_round_seconds)
    work = "p99 of hot GET beside as many cold ones, at half the capacity: {:,.0f}/s"
    lines = [
        rounds.against(peer, work=work, unit="ms", figure=lambda each: each.p99_ms, target=target)
        for peer, target in (("alone", Target(3, at_least=False)), ("beside hot", None))
    ]
    for line in lines:
        line.conditions = [half]
    share = rounds.against(
        work="reads from flash in that mix",
        unit="%",
        figure=lambda each: 100 * float(each.details["from_flash"]),
    )
    return [*lines, share]


def flash(context: Context) -> list[Line]:
    tiered, keys = start_tiered(context)
    hot_keys = keys // 4
    limits = ("--maxmemory", f"{memory_mb(context)}mb")
    untiered = start_engram(context, "untiered", *limits)
    kvrocks = context.run_server(lambda: Kvrocks(context.disk()))
    fill(kvrocks, range(GROUPS), keys)
    with resp.Resp(kvrocks.port) as client:
        client.ask("COMPACT")
    fill(untiered, range(1), hot_keys)

    lines = []
    for work, requests, count, peer, target in (
        ("hot GET", HOT, hot_keys, untiered, 0.9),
        ("80/20 GET", SKEWED, keys, kvrocks, 2.0),
        ("uniform GET", UNIFORM, keys, kvrocks, 1.0),
    ):
        if requests is SKEWED:
            # The caches of both take longer to settle on this mix than a warm-up lasts.
            for server in (tiered, peer):
                FlashLoad(requests, count, pipeline=16).run(server, context.sizes.warm_up_seconds)
        for pipeline in (16, 1):
            load = FlashLoad(requests, count, pipeline=pipeline)
            lines.append(throughput(context, work, load, tiered, peer, target))
    for server in (tiered, kvrocks):
        context.say(f"{server.name} has {server.resident_bytes() >> 20} MB resident")
    return lines
