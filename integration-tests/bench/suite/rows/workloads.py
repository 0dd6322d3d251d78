"""Common workloads against the faster of Redis and Valkey, all with an fsync for every write."""

import json
import subprocess
from dataclasses import replace
from pathlib import Path

from ..clients import GET, SET, Load, command, fill, fill_strings
from ..context import Context
from ..lines import Line, Target
from ..processes import free_ports
from ..rounds import Side
from ..servers import ALWAYS_FLAGS, EngramNode, Front, Redis, Server
from ..sizes import HEAP, KEYS

PIPELINE = 16
CERTIFICATE = "server.crt"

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

SET_PIPELINED = replace(SET, pipeline=PIPELINE)
SET_ALONE = replace(SET, connections=1)
SET_LARGE = replace(SET, keys=1_000, connections=20, data_bytes=32 << 10)
FIELDS = ("a", "x" * 32, "b", "y" * 32, "c", "1")
ENTRY = ("MAXLEN", "~", "1000", "*", "f", "x" * 64)
LIMIT = ("EVAL", LIMITER, "1", "r:{number}")

ONE_NODE = [
    (SET_PIPELINED, Target(1.0)),
    (SET, None),
    (SET_ALONE, Target(0.95)),
    (GET, None),
    (replace(GET, pipeline=PIPELINE), None),
    (command("HSET", PIPELINE, KEYS, "HSET", "h:{number}", *FIELDS, writes=True), Target(1.0)),
    (command("HGETALL", PIPELINE, KEYS, "HGETALL", "h:{number}"), None),
    (command("XADD", PIPELINE, 100, "XADD", "s:{number}", *ENTRY, writes=True), Target(1.0)),
    (command("Lua rate limiter", PIPELINE, 10_000, *LIMIT, writes=True), Target(1.2)),
    (command("Lua 20 calls", 4, KEYS, "EVAL", CALLS, "1", "{key}"), Target(1.2)),
    (command("Lua cjson", 4, 1, "EVAL", RECODE, "0", DOCUMENT), Target(1.2)),
    (SET_LARGE, Target(1.2)),
]


def start_peers(context: Context) -> list[Server]:
    directory = context.disk()
    return [
        context.run_server(lambda: Redis("redis", directory / "redis", *ALWAYS_FLAGS)),
        start_valkey(context, directory),
    ]


def start_valkey(context: Context, directory: Path, *flags: str) -> Redis:
    flags = (*ALWAYS_FLAGS, *flags)
    return context.run_server(
        lambda: Redis("valkey", directory / "valkey", *flags, program="valkey-server")
    )


def start_node(context: Context) -> EngramNode:
    return context.run_server(lambda: EngramNode("engram", context.disk() / "engram", HEAP))


def against_faster(
    context: Context, load: Load, ours: Server, peers: list[Server], target: Target | None
) -> list[Line]:
    rounds = context.measure([Side(server, load) for server in (ours, *peers)])
    return rounds.lines(*(peer.name for peer in peers), target=target)


def one_node(context: Context) -> list[Line]:
    ours, peers = start_node(context), start_peers(context)
    # The warm-ups differ in length, so they must not decide which keys exist.
    for server in (ours, *peers):
        fill_strings(server, KEYS)
        fill(server, " ".join(("HSET", "h:{seq}", *FIELDS)), KEYS)
    return [
        line
        for load, target in ONE_NODE
        for line in against_faster(context, load, ours, peers, target)
    ]


def tls_flags(directory: Path) -> tuple[str, ...]:
    """Issues a certificate, and returns the flags with which a server uses it."""
    certificate, key = str(directory / CERTIFICATE), str(directory / "server.key")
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
    load = replace(
        GET, pipeline=PIPELINE, data_bytes=1 << 10, certificate=str(directory / CERTIFICATE)
    )
    fronts: list[Server] = []
    for offset, server in enumerate((ours, peer)):
        fill_strings(server, KEYS, load.data_bytes)
        fronts.append(Front(server.name, port + offset, server))
    return against_faster(context, load, fronts[0], fronts[1:], Target(1.1))
