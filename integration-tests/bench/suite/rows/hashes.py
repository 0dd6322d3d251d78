"""Millions of small hashes: pauses of the JVM, SAVE, and a restart from a snapshot."""

import re
import time
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass
from functools import partial
from http.client import HTTPConnection
from pathlib import Path

from ..clients import Load
from ..context import Context
from ..lines import Line, Target, alone, compare
from ..processes import BenchError, Child, await_true, free_ports
from ..resp import Resp, RespError, info, listens
from ..servers import START_SECONDS, EngramNode, EngramZones, Redis, Server, await_closed, launcher
from ..sizes import HEAP, NODES
from ..usage import Meter

HSET = "100 HSET key:{seq} f1 v1 f2 v2 f3 v3 f4 v4 f5 v5"
FIRST_KEY = "key:000000000000"
PIPELINE = 16
MAX_ROUNDS = 3
POLL_SECONDS = 0.05
INFO_SECONDS = 0.5
ELECTION_TIMEOUT_MS = 300.0
SAFEPOINT_NS = re.compile(r"Safepoint .*Total:\s*(\d+) ns")


@dataclass
class Restart:
    """From the start of a process to its first served read."""

    seconds: float
    slowest_info_ms: float
    longest_pause_ms: float = 0.0


@dataclass
class Timed:
    seconds: float
    other_load: float


class Restartable:
    """A server that starts directly after its previous process was killed, as in a real restart.

    On a virtual machine, memory that has been free for a while takes seconds per GB to touch.
    """

    def __init__(self, name: str, command: list[str], directory: Path, keys: int) -> None:
        self.name = name
        self.port = free_ports(1)
        self._command = [*command, "--port", str(self.port), "--bind", "127.0.0.1"]
        self._command += ["--dir", str(directory / name)]
        self._output = directory / f"{name}.output"
        self._pauses = directory / f"{name}.pauses"
        self._keys = keys
        self.child: Child | None = None
        self.timings: list[Timed] = []

    def restart(self) -> Restart:
        self.stop()
        options = _log_pauses(self._pauses)
        environment = {"ENGRAM_HEAP": HEAP, "ENGRAM_JAVA_OPTS": options, "ENGRAM_BUILD": "no"}
        meter, began = Meter([]), time.monotonic()
        self.child = Child(self.name, self._command, self._output, environment)
        meter.add_new_server(self.child.pid)
        restart = _await_read(self.child, self.port, self._keys, began)
        self.timings.append(Timed(restart.seconds, meter.usage().other_load))
        if self._pauses.exists():
            restart.longest_pause_ms = _longest_pause_ms(self._pauses)
        return restart

    def stop(self) -> None:
        if self.child is not None:
            self.child.process.kill()
            self.child.process.wait()
            await_closed(self.port)


def save(context: Context) -> list[Line]:
    keys, directory = context.sizes.saved_hashes, context.disk()
    servers: list[Server] = [
        context.run_server(lambda: EngramNode("engram", directory / "engram", HEAP)),
        context.run_server(lambda: Redis("redis", directory / "redis")),
    ]
    for server in servers:
        context.prepare(server)
        Load((HSET,), 1, pipeline=PIPELINE).fill(server, keys)
        _timed_save(server)
    ours, peer = context.interleave(servers, _timed_save)
    own, theirs = ([each.seconds for each in timings] for timings in (ours, peer))
    work, target = f"SAVE of {keys:,} hashes", Target(0.5, at_least=False)
    line = compare(context.row, work, "s", own, "redis", theirs, target)
    line.rounds = {"ours": ours, "peer": peer}
    return [line]


def _timed_save(server: Server) -> Timed:
    with Resp(server.port) as resp:
        # A server without a change might keep its previous snapshot.
        resp.ask("INCR", "saves")
        meter, began = Meter(server.pids()), time.monotonic()
        resp.ask("SAVE")
        return Timed(time.monotonic() - began, meter.usage().other_load)


def hashes(context: Context) -> list[Line]:
    keys = context.sizes.restarted_hashes
    directory = context.disk()
    engram = Restartable("engram", [launcher(), "node"], directory, keys)
    redis = Restartable("redis", ["redis-server", "--save", ""], directory, keys)
    context.callback(engram.stop)
    context.callback(redis.stop)
    rounds = range(min(MAX_ROUNDS, context.sizes.rounds))

    writing_ms, data_share = _fill(context, directory, keys)
    ours = [engram.restart() for _ in rounds]
    engram.stop()
    dump = _save_with_redis(context, directory, keys)
    peer = [redis.restart() for _ in rounds]
    redis.stop()
    zones = _restart_zones(context, dump, keys, rounds)
    context.say(
        " ".join(f"{a.seconds:.1f} s (Redis {b.seconds:.1f} s)" for a, b in zip(ours, peer))
    )
    restart = compare(
        context.row,
        f"restart with {keys:,} hashes, to the first read",
        "s",
        [each.seconds for each in ours],
        "redis",
        [each.seconds for each in peer],
        Target(0.7, at_least=False),
    )
    restart.rounds = {"ours": engram.timings, "peer": redis.timings}
    return [
        alone(
            context.row,
            f"longest pause while {keys:,} hashes are written and saved",
            "ms",
            [writing_ms],
            Target(20.0, at_least=False, of_ratio=False),
        ),
        alone(
            context.row,
            "longest pause during the restart",
            "ms",
            [each.longest_pause_ms for each in ours],
            Target(ELECTION_TIMEOUT_MS, at_least=False, of_ratio=False),
        ),
        restart,
        compare(
            context.row,
            "slowest INFO during the restart",
            "ms",
            [each.slowest_info_ms for each in ours],
            "redis",
            [each.slowest_info_ms for each in peer],
        ),
        alone(
            context.row,
            "restart of three nodes at once, until `engram up` returns",
            "s",
            [each.seconds for each in zones],
        ),
        alone(
            context.row,
            "slowest INFO or health check during that restart",
            "ms",
            [each.slowest_info_ms for each in zones],
        ),
        alone(
            context.row,
            f"data limit of a heap of {HEAP}",
            "%",
            [100 * data_share],
            Target(75.0, of_ratio=False),
        ),
    ]


def _fill(context: Context, directory: Path, keys: int) -> tuple[float, float]:
    """Leaves one snapshot. Returns the longest pause and the data's share of the heap."""
    log = directory / "writing.log"
    flags = ("--snapshot-log-size", "0")
    server = context.run_server(
        lambda: EngramNode("engram", directory / "engram", HEAP, _log_pauses(log), flags)
    )
    with Resp(server.port) as resp:
        resp.ask("FLUSHALL")
        Load((HSET,), 1, pipeline=PIPELINE).fill(server, keys)
        resp.ask("SAVE")
    facts = info(server.port)
    server.stop()
    share = int(facts["mem_budget_data_limit"]) / int(facts["max_memory_heap"])
    return _longest_pause_ms(log), share


def _save_with_redis(context: Context, directory: Path, keys: int) -> Path:
    """Returns Redis' own file of the same data."""
    server = context.run_server(lambda: Redis("redis", directory / "redis"))
    with Resp(server.port) as resp:
        resp.ask("FLUSHALL")
        Load((HSET,), 1, pipeline=PIPELINE).fill(server, keys)
        resp.ask("SAVE")
    server.stop()
    return directory / "redis" / "dump.rdb"


def _restart_zones(context: Context, snapshot: Path, keys: int, rounds: range) -> list[Restart]:
    """Kills and starts a cluster of three, while a monitor polls each node."""
    first = free_ports(NODES)
    flags = ("--heap", HEAP, "--metrics-port", str(first), "--from-rdb", str(snapshot))
    cluster = context.run_server(lambda: EngramZones(context.disk() / "cluster", *flags))
    restarts = []
    for _ in rounds:
        ports = list(zip(sorted(cluster.kill_all()), range(first, first + NODES), strict=True))
        began = time.monotonic()
        with ThreadPoolExecutor(1 + NODES) as threads:
            start = threads.submit(cluster.start_missing)
            monitors = [threads.submit(_slowest_answer_ms, *pair, start) for pair in ports]
            start.result()
            seconds = time.monotonic() - began
        restarts.append(Restart(seconds, max(monitor.result() for monitor in monitors)))
        with Resp(cluster.port) as resp:
            _check_loaded("the cluster", resp, keys)
    return restarts


def _slowest_answer_ms(port: int, metrics_port: int, start: Future[None]) -> float:
    """Polls INFO and the readiness of a node, as soon as its ports are open."""
    for each in (port, metrics_port):
        await_true(partial(listens, each), f"port {each} opens", START_SECONDS)
    slowest = 0.0
    while not start.done():
        for probe in (partial(info, port), partial(_check_readiness, metrics_port)):
            asked = time.monotonic()
            probe()
            slowest = max(slowest, time.monotonic() - asked)
        time.sleep(INFO_SECONDS)
    return 1_000 * slowest


def _check_readiness(metrics_port: int) -> None:
    with closing(HTTPConnection("127.0.0.1", metrics_port, START_SECONDS)) as connection:
        connection.request("GET", "/health/ready")
        connection.getresponse().read()


def _await_read(child: Child, port: int, keys: int, began: float) -> Restart:
    """Asks for a field until it is served, and meanwhile for INFO as a monitor would."""
    await_true(lambda: listens(port), f"{child.name} listens", START_SECONDS, child)
    info_seconds = []
    with Resp(port) as resp:
        next_info = 0.0
        while (now := time.monotonic()) < began + START_SECONDS:
            if now >= next_info:
                resp.ask("INFO")
                info_seconds.append(time.monotonic() - now)
                next_info = time.monotonic() + INFO_SECONDS
            try:
                resp.ask("HGET", FIRST_KEY, "f5")
                break
            except RespError:
                time.sleep(POLL_SECONDS)
        restart = Restart(time.monotonic() - began, 1_000 * max(info_seconds))
        _check_loaded(child.name, resp, keys)
    return restart


def _check_loaded(name: str, resp: Resp, keys: int) -> None:
    if (loaded := resp.ask("DBSIZE")) != keys:
        raise BenchError(f"{name} has loaded {loaded} of {keys} keys")


def _log_pauses(log: Path) -> str:
    return f"-Xlog:safepoint:file={log}::filecount=0"


def _longest_pause_ms(log: Path) -> float:
    return max(map(int, SAFEPOINT_NS.findall(log.read_text())), default=0) / 1e6
