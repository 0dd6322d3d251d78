"""Transactions across shards against those on one shard, through the endpoint of one cluster."""

import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from pathlib import Path

from ..clients import GET, Load, Sample, fill_strings
from ..context import Context
from ..lines import Line, Target
from ..processes import free_ports
from ..resp import Resp
from ..rounds import Side
from ..servers import EngramZones, Server
from ..sizes import KEYS, NODES
from ..warmup import await_compilers

SHARDS = 3
MULTI_KEYS = 10
PAUSE_SECONDS = 0.05


class Shards(EngramZones):
    """Three shards in three processes; its port is an endpoint's."""

    def __init__(self, directory: Path) -> None:
        endpoint = free_ports(NODES)
        flags = ("--endpoint-port", str(endpoint), "--shards-per-node", str(SHARDS))
        super().__init__(
            directory, *flags, "--heap", "1g", "--election-timeout-ms", "2000", shards=SHARDS
        )
        self.port = endpoint

    def pids(self) -> list[int]:
        return list(dict.fromkeys(super().pids()))


@dataclass(frozen=True)
class MultiKey(Load):
    """Runs under a value of `atomic-multi-key`."""

    atomic: str = "yes"

    def run(self, server: Server, seconds: float) -> Sample:
        with Resp(server.port) as client:
            client.ask("CONFIG", "SET", "atomic-multi-key", self.atomic)
        return super().run(server, seconds)


class BesideTransactions(Load):
    """Runs while another client's transactions keep the lock checks of all shards switched on."""

    def run(self, server: Server, seconds: float) -> Sample:
        done = threading.Event()
        with ThreadPoolExecutor() as threads:
            other = threads.submit(transact, server.port, done)
            try:
                return super().run(server, seconds)
            finally:
                done.set()
                other.result()


def transact(port: int, done: threading.Event) -> None:
    with Resp(port) as client:
        while not done.wait(PAUSE_SECONDS):
            for command in ("MULTI", "INCR a", "INCR b", "INCR c", "EXEC"):
                client.ask(*command.split())


def multi(name: str, *bodies: str) -> Load:
    """Transactions in equal shares."""
    shares = [(100 + place) // len(bodies) for place in range(len(bodies))]
    requests = tuple(f"{share} MULTI ; {body} ; EXEC" for share, body in zip(shares, bodies))
    return Load(requests, KEYS, name=name)


def sets(tags: str) -> str:
    """Each of the tags a, b and c has its own shard. No two requests share a key."""
    return " ; ".join(f"SET {{{tag}}}{place}:{{seq}} {{data}}" for place, tag in enumerate(tags))


ONE_SHARD = multi("on one shard", sets("aa"), sets("bb"), sets("cc"))
TWO_SHARDS = multi("two SETs on two shards", sets("ab"), sets("bc"), sets("ca"))
HOT_FIRST = multi("hot key first", *(f"INCR b ; {sets(tag)}" for tag in "ac"))
HOT_LAST = multi("hot key last", *(f"{sets(tag)} ; INCR b" for tag in "ac"))


def against_one_shard(context: Context, cluster: Server) -> list[Line]:
    one, many = (
        context.measure(
            [
                Side(cluster, replace(TWO_SHARDS, connections=connections)),
                Side(cluster, replace(ONE_SHARD, connections=connections), "one shard"),
            ]
        )
        for connections in (1, TWO_SHARDS.connections)
    )
    latency = one.against(
        "one shard",
        target=Target(4, at_least=False),
        unit="ms",
        figure=lambda sample: 1000 / sample.rate,
    )
    return [latency, many.against("one shard", target=Target(0.2))]


def hot_key(context: Context, cluster: Server, load: Load) -> list[Line]:
    alone = Side(cluster, replace(load, connections=1), "one connection")
    return context.throughput(Side(cluster, load), alone, Target(10))


def multi_key(context: Context, cluster: Server, name: str, words: str) -> list[Line]:
    request = f"100 {name}" + f" {words}" * MULTI_KEYS
    atomic = MultiKey((request,), KEYS, name=f"atomic {name} of {MULTI_KEYS} keys")
    split = Side(cluster, replace(atomic, atomic="no"), "split")
    return context.throughput(Side(cluster, atomic), split)


def transactions(context: Context) -> list[Line]:
    cluster = context.run_server(lambda: Shards(context.disk() / "cluster"))
    context.prepare(cluster)
    fill_strings(cluster, KEYS)
    # One connection makes the most log records, whose code the JVM is last to compile.
    loads = [ONE_SHARD, TWO_SHARDS, HOT_LAST]
    await_compilers(
        cluster, [*loads, *(replace(load, connections=1) for load in loads)], context.sizes
    )
    reads = replace(GET, pipeline=16)
    beside = replace(reads.as_a(BesideTransactions), name="GET beside transactions")
    return [
        *against_one_shard(context, cluster),
        *hot_key(context, cluster, HOT_FIRST),
        *hot_key(context, cluster, HOT_LAST),
        *multi_key(context, cluster, "MGET", "{key}"),
        *multi_key(context, cluster, "MSET", "{key} {data}"),
        *context.throughput(Side(cluster, beside), Side(cluster, reads, "alone")),
    ]
