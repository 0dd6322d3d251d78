"""Three zones at each durability level, beside the closest set-up of Valkey."""

from .. import resp
from ..clients import Load, RedisBenchmark
from ..context import Context, Side
from ..lines import Line, Target
from ..processes import BenchError
from ..servers import ALWAYS_FLAGS, EngramZones, Redis, RedisWithReplicas
from ..sizes import CONNECTIONS, VALUE_BYTES

VALKEY = "valkey-server"
SET = "100 SET {key} {data}"
# Like a commit, this returns when the write is on two disks.
SET_AND_WAITAOF = SET + " ; WAITAOF 1 1 0"
# Limits the keys of large values, so that they fit into the default heap.
DATA_BYTES = 32 << 20


def _zones(context: Context) -> EngramZones:
    return context.run_server(lambda: EngramZones(context.disk() / "engram"))


def _replicated_valkey(context: Context, fsync: str) -> RedisWithReplicas:
    flags = (*ALWAYS_FLAGS, "--appendfsync", fsync, "--repl-diskless-sync-delay", "0")
    return context.run_server(
        lambda: RedisWithReplicas(context.disk() / "valkey", f"valkey-{fsync}", flags, VALKEY)
    )


def async_level(context: Context) -> list[Line]:
    ours = _zones(context)
    with resp.Resp(ours.port) as client:
        client.ask("CONFIG", "SET", "async-users", "default")
    alone = context.run_server(lambda: Redis("valkey", context.disk() / "valkey", program=VALKEY))
    replicated = _replicated_valkey(context, "everysec")
    lines = []
    for peer, connections, pipeline, limit in (
        (alone, 1, 1, 0.8),
        (replicated, CONNECTIONS, 1, 1.0),
        (replicated, CONNECTIONS, 16, 1.0),
    ):
        load = RedisBenchmark("set", pipeline, context.sizes.keys, connections)
        lines.append(context.throughput(Side(ours, load), Side(peer, load), Target(limit)))
    if resp.info(ours.port)["async_replies"] == "0":
        raise BenchError("the connections were not async")
    return lines


def sync_level(context: Context) -> list[Line]:
    ours = _zones(context)
    peer = _replicated_valkey(context, "always")
    lines = []
    for connections, size in (
        (8, VALUE_BYTES),
        (CONNECTIONS, VALUE_BYTES),
        (CONNECTIONS, 4 << 10),
        (20, 32 << 10),
    ):
        keys = min(context.sizes.keys, DATA_BYTES // size)
        sides = [
            Side(server, Load((request,), keys, connections, data_bytes=size))
            for server, request in ((ours, SET), (peer, SET_AND_WAITAOF))
        ]
        own, theirs = context.samples(sides)
        work = RedisBenchmark("set", 1, keys, connections, size).label()
        lines.append(context.compare_rates(work, own, peer.name, theirs, Target(2.0)))
    return lines
