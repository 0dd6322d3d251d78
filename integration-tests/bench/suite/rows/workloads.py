"""Common workloads against the faster of Redis and Valkey, all with an fsync for every write."""

import json
import subprocess
from dataclasses import replace
from pathlib import Path
from statistics import median

from ..clients import Load, RedisBenchmark
from ..context import Context, Side, rates
from ..lines import Line, Target, compare
from ..processes import free_ports
from ..servers import EngramNode, EngramZones, Front, Redis, Server
from ..sizes import HEAP
from ..zones import DistantZones

KEYS = 100_000
PIPELINE = 16
ROUND_TRIP_SECONDS = 0.001
SYNCED = ("--appendonly", "yes", "--appendfsync", "always")

LIMITER = """
local count = redis.call('INCR', KEYS[1])
if count == 1 then redis.call('PEXPIRE', KEYS[1], 60000) end
return count"""
CALLS = """
local bytes = 0
for _ = 1, 20 do bytes = bytes + #(redis.call('GET', KEYS[1]) or '') end
return bytes"""
RECODE = """
local document = cjson.decode(ARGV[1])
document.n = document.n + 1
return cjson.encode(document)"""
DOCUMENT = json.dumps({"n": 1, "tags": [*"abcdefgh"], "o": {f"k{i}": i for i in range(12)}})


def command(name: str, pipeline: int, keys: int, *arguments: str) -> RedisBenchmark:
    """A command of which each {} becomes a random number below `keys`."""
    words = tuple(argument.replace("{}", "__rand_int__") for argument in arguments)
    return RedisBenchmark(name, pipeline, keys, arguments=words)


SET = RedisBenchmark("set", 1, KEYS)
SET_PIPELINED = replace(SET, pipeline=PIPELINE)
SET_ALONE = replace(SET, connections=1)
SET_LARGE = replace(SET, keys=1_000, connections=20, data_bytes=32 << 10)
GET = RedisBenchmark("get", 1, KEYS)
GET_TLS = replace(GET, pipeline=PIPELINE, data_bytes=1 << 10, tls=True)
FIELDS = ("a", "x" * 32, "b", "y" * 32, "c", "1")
ENTRY = ("MAXLEN", "~", "1000", "*", "f", "x" * 64)

# In this order: reads use what earlier loads have written.
ONE_NODE = [
    (SET_PIPELINED, Target(1.0)),
    (SET, None),
    (SET_ALONE, Target(0.95)),
    (GET, None),
    (replace(GET, pipeline=PIPELINE), None),
    (command("HSET", PIPELINE, KEYS, "HSET", "h:{}", *FIELDS), Target(1.0)),
    (command("HGETALL", PIPELINE, KEYS, "HGETALL", "h:{}"), None),
    (command("XADD", PIPELINE, 100, "XADD", "s:{}", *ENTRY), Target(1.0)),
    (command("Lua rate limiter", PIPELINE, 10_000, "EVAL", LIMITER, "1", "r:{}"), Target(1.2)),
    (command("Lua 20 calls", 4, KEYS, "EVAL", CALLS, "1", "key:{}"), Target(1.2)),
    (command("Lua cjson", 4, 1, "EVAL", RECODE, "0", DOCUMENT), Target(1.2)),
    (SET_LARGE, Target(1.2)),
]


def start_peers(context: Context) -> list[Server]:
    directory = context.disk()
    return [
        context.run_server(lambda: Redis("redis", directory / "redis", *SYNCED)),
        start_valkey(context, directory),
    ]


def start_valkey(context: Context, directory: Path, *flags: str) -> Redis:
    return context.run_server(
        lambda: Redis("valkey", directory / "valkey", *SYNCED, *flags, program="valkey-server")
    )


def against_faster(
    context: Context, load: RedisBenchmark, ours: Server, peers: list[Server], target: Target | None
) -> Line:
    own, *others = context.samples([Side(server, load) for server in (ours, *peers)])
    peer, theirs = max(zip(peers, others, strict=True), key=lambda pair: median(rates(pair[1])))
    return context.compare_rates(load.label(), own, peer.name, theirs, target)


def tail(line: Line, target: Target | None) -> Line:
    """Engram's p99 over its p50 in the rounds of a line."""
    samples = line.rounds["ours"]
    p99, p50 = [s.p99_ms for s in samples], [s.p50_ms for s in samples]
    result = compare(line.row, f"p99 of {line.work}", "ms", p99, "own p50", p50, target)
    result.rounds = {"ours": samples}
    return result


def one_node(context: Context) -> list[Line]:
    ours = context.run_server(lambda: EngramNode("engram", context.disk() / "engram", HEAP))
    peers = start_peers(context)
    return [against_faster(context, load, ours, peers, target) for load, target in ONE_NODE]


def tls_flags(directory: Path) -> tuple[str, ...]:
    """Issues a certificate, and returns the flags with which a server uses it."""
    certificate, key = str(directory / "server.crt"), str(directory / "server.key")
    issue = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=bench"
    subprocess.run(
        [*issue.split(), "-keyout", key, "-out", certificate], check=True, capture_output=True
    )
    return ("--tls-cert-file", certificate, "--tls-key-file", key, "--tls-auth-clients", "no")


def tls(context: Context) -> list[Line]:
    directory = context.disk()
    files = tls_flags(directory)
    port = free_ports(2)
    flags = (*files, "--tls-port", str(port))
    ours = context.run_server(lambda: EngramNode("engram", directory / "engram", HEAP, flags=flags))
    peer = start_valkey(context, directory, *files, "--tls-port", str(port + 1))
    fronts: list[Server] = []
    for offset, server in enumerate((ours, peer)):
        fill = Load(("100 SET key:{seq} {data}",), 1, 8, 64, data_bytes=GET_TLS.data_bytes)
        fill.fill(server, KEYS)
        fronts.append(Front(server.name, port + offset, server.pids(), server.compiles))
    return [against_faster(context, GET_TLS, fronts[0], fronts[1:], Target(1.1))]


def three_zones(context: Context) -> list[Line]:
    flags = ("--cluster-enabled", "no", "--heap", HEAP)
    ours = context.run_server(lambda: EngramZones(context.disk() / "engram", *flags))
    peers = start_peers(context)
    pipelined, single, alone, large = (
        against_faster(context, load, ours, peers, target)
        for load, target in (
            (SET_PIPELINED, None),
            (SET, None),
            (SET_ALONE, None),
            (SET_LARGE, Target(0.4)),
        )
    )
    return [pipelined, tail(pipelined, Target(3, at_least=False)), single, alone, large]


def distant_zones(context: Context) -> list[Line]:
    ours = context.run_server(lambda: DistantZones(context.disk(), HEAP, ROUND_TRIP_SECONDS))
    peers = start_peers(context)
    pipelined, single, alone = (
        against_faster(context, load, ours, peers, None) for load in (SET_PIPELINED, SET, SET_ALONE)
    )
    return [pipelined, tail(pipelined, None), single, alone]
