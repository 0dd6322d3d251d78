"""A node with five times its memory in data, against Kvrocks and against a node without a tier."""

import contextlib
import itertools
import os
import socket
import statistics
from dataclasses import replace
from pathlib import Path

from .. import resp
from ..clients import Load, Sample
from ..context import Context, Side
from ..lines import Line, Target, compare
from ..processes import BenchError, free_ports
from ..servers import START_SECONDS, EngramNode, Lone, Server

HEAP_MB = 256
ROCKSDB_MB = 32
VALUE_BYTES = 1024
# Each group of keys is as large as maxmemory.
GROUPS = 5
FILL_PIPELINE = 256
OPEN_LOOP_RATE = 10_000
# So many that a hot request rarely waits for a cold one on its own connection.
OPEN_LOOP_CONNECTIONS = 200
# The generator's optimizing compiler would take a CPU for seconds, and this rate does not need it.
OPEN_LOOP_JVM_FLAGS = ("-XX:TieredStopAtLevel=1",)
SEEDS = itertools.count(1)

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
    """Each run starts with all tables in the page cache, and has its own sequence of keys."""

    def run(self, server: Server, seconds: float, rate: float = 0) -> Sample:
        cache_tables(server)
        before = tier_hits(server)
        sample = Load.run(replace(self, seed=next(SEEDS)), server, seconds)
        memory, cold = (new - old for new, old in zip(tier_hits(server), before, strict=True))
        sample.details["from_flash"] = cold / max(1, memory + cold)
        return sample


def throughput(
    context: Context, work: str, load: Load, tiered: Server, peer: Server, target: float
) -> Line:
    line = context.throughput(Side(tiered, load), Side(peer, load), Target(target))
    share = statistics.mean(sample.details["from_flash"] for sample in line.rounds["ours"])
    line.work = f"{work} {load.label()}, {share:.0%} from flash"
    return line


def hot_tail(context: Context, server: Server, hot_keys: int) -> list[Line]:
    """More requests alone raise the p99, so they are also measured with hot keys."""
    alone = FlashLoad(
        HOT, hot_keys, OPEN_LOOP_CONNECTIONS, rate=OPEN_LOOP_RATE, jvm_flags=OPEN_LOOP_JVM_FLAGS
    )
    doubled = replace(alone, rate=2 * OPEN_LOOP_RATE)
    loads = [alone, replace(doubled, requests=BESIDE_HOT), replace(doubled, requests=BESIDE_COLD)]
    # Several passes over the hot keys bring them back into memory.
    FlashLoad(HOT, hot_keys, pipeline=16).run(server, context.sizes.measure_seconds)
    loads[-1].run(server, context.sizes.warm_up_seconds)
    samples: list[list[Sample]] = [[] for _ in loads]
    for _ in range(context.sizes.rounds):
        for load, results in zip(loads, samples, strict=True):
            results.append(load.run(server, context.sizes.measure_seconds))
    without, beside_hot, beside_cold = ([sample.p99_ms for sample in each] for each in samples)
    work = "p99 of hot GET beside as many cold ones"
    target = Target(2, at_least=False)
    line = compare(context.row, work, "ms", beside_cold, "alone", without, target)
    line.rounds = {"ours": samples[-1], "peer": samples[0]}
    return [line, compare(context.row, work, "ms", beside_cold, "beside hot", beside_hot)]


def flash(context: Context) -> list[Line]:
    memory_mb = HEAP_MB // 2 if context.sizes.name == "full" else 8
    keys = (memory_mb << 20) // VALUE_BYTES
    hot_keys = keys // 4
    limits = ("--maxmemory", f"{memory_mb}mb")
    tiered = start_engram(context, "engram", *limits, "--flash-size", f"{8 * memory_mb}mb")
    untiered = start_engram(context, "untiered", *limits)
    kvrocks = context.run_server(lambda: Kvrocks(context.disk()))
    fill(kvrocks, range(GROUPS), keys)
    with resp.Resp(kvrocks.port) as client:
        client.ask("COMPACT")
    fill(tiered, range(GROUPS), keys)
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
    lines += hot_tail(context, tiered, hot_keys)
    for server in (tiered, kvrocks):
        context.say(f"{server.name} has {server.resident_bytes() >> 20} MB resident")
    return lines
