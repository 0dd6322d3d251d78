"""The rows, in the order in which they run."""

from collections.abc import Callable
from dataclasses import dataclass

from ..context import Context
from ..lines import Line
from . import absence, complexity, growth, latency, lifecycle, memory, quorum, single, snapshot
from .audit import audit
from .changes import one_node as followed_node
from .changes import three_zones as followed_zones
from .compaction import compaction
from .connecting import connecting
from .density import density
from .documents import documents
from .encryption import one_node as encrypted_node
from .encryption import three_zones as encrypted_zones
from .endpoint import endpoint
from .flash import flash, hot_reads
from .hashes import hashes, save
from .imports import import_memory, imports
from .indexes import indexes
from .lag import lag
from .large_values import large_values
from .links import links
from .moves import moves
from .regions import regions
from .outage import outage
from .restart import restart
from .rules import rules
from .sidecar import sidecar
from .sockets import io_threads
from .sweep import sweep
from .text import text
from .transactions import transactions
from .types import types
from .vectors import vectors
from .wide_reads import wide_reads
from .workloads import one_node, tls


@dataclass(frozen=True)
class Row:
    name: str
    title: str
    run: Callable[[Context], list[Line]]
    # Programs that must be installed, beside redis-server and cc.
    needs: tuple[str, ...] = ()
    # Whether it is repeated on fresh starts. See `once`.
    restarts: bool = True


def once(name: str, title: str, run: Callable[[Context], list[Line]]) -> Row:
    """A row that starts servers in each round, or in which one start takes very long."""
    return Row(name, title, run, restarts=False)


VALKEY = ("valkey-server",)

ROWS = [
    Row("workloads", "one node vs the faster peer, fsync on every write", one_node, VALKEY),
    Row("sweep", "the same, every command family on small and large values", sweep, VALKEY),
    Row("threads", "the command thread's CPU with an I/O thread", io_threads, (*VALKEY, "openssl")),
    Row("tls", "one node over TLS vs Valkey", tls, (*VALKEY, "openssl")),
    Row("quorum", "three zones vs floor, three Valkeys and one peer", quorum.three_zones, VALKEY),
    Row("failover", "a new primary vs the old one", quorum.failover),
    once("outage", "a client's wait through an endpoint when the primary fails", outage),
    Row("distance", "three zones, 1 ms apart, vs the floor", quorum.distant_zones),
    Row("async", "three zones, async, vs one and three Valkeys", quorum.async_level, VALKEY),
    Row("compaction", "one node with snapshots vs peers with AOF rewrites", compaction, VALKEY),
    Row("encryption", "one node with a data key vs without", encrypted_node),
    Row("encrypted", "three zones with a data key vs without", encrypted_zones),
    Row("audit", "one node with the audit trail vs without", audit),
    Row("changes", "one node with a reader of all changes vs without", followed_node),
    Row("followed", "three zones with a reader of all changes vs without", followed_zones),
    Row("regions", "three zones with one peer region vs without", regions),
    Row("lag", "lag between two regions at half their capacity", lag),
    Row("single", "one data node, log on tmpfs, vs Redis without persistence", single.volatile),
    Row("json", "JSON commands vs our own GET and SET: CPU time; memory", documents),
    Row("types", "time series, sketches, arrays, vector sets vs our own GET and SET", types),
    Row("rules", "a time series with compaction rules vs one without", rules),
    once("vectors", "vector search vs the vector sets of Redis; restart, updates", vectors),
    Row("text", "text search vs RediSearch 1.2", text),
    Row("indexes", "a large text index: FT.ALTER, a restart, an export", indexes),
    Row("etcd", "three zones vs three nodes of etcd", quorum.etcd, ("etcd", "etcdctl")),
    Row("endpoint", "the endpoint and twemproxy vs the direct port", endpoint, ("nutcracker",)),
    Row("sidecar", "engram endpoint vs twemproxy: rate and size", sidecar, ("nutcracker",)),
    once("links", "recovery of 10,000 endpoint links after a kill vs two", links),
    Row("transactions", "across shards vs on one; atomic MGET and MSET vs split", transactions),
    Row("largevalues", "a small write across shards to 40 MB vs to 40 KB", large_values),
    Row("mget", "an atomic MGET of 100 keys beside writers vs split", wide_reads),
    Row("connecting", "the first requests of a new connection vs Redis", connecting),
    Row("tail", "p99.9 of GET at half load vs Redis without persistence", latency.tail),
    once("pauses", "longest pause of the JVM in a mixed run", latency.pauses),
    once("memory", "memory per element vs Redis", memory.memory),
    Row("density", "items in one memory limit vs Valkey", density, VALKEY, restarts=False),
    Row("growth", "throughput with many keys over that with few", growth.growth),
    once("complexity", "1 M elements over 1 k, operation by operation", complexity.complexity),
    once("snapshot", "while snapshots are made vs before", snapshot.snapshot),
    once("load", "loading a file vs Redis", snapshot.load),
    Row("save", "SAVE of small hashes vs Redis", save),
    once("hashes", "millions of small hashes: pauses, and a restart vs Redis", hashes),
    once("absence", "while a replica returns that missed 2 GB vs before", absence.absence),
    once("moves", "while slots move between two shards vs before", moves),
    once("import", "engram import with SCAN vs PSYNC: rate, and the writers' stop", imports),
    once("importsize", "the memory of an import with SCAN: ten times the keys", import_memory),
    Row("flash", "five times the memory in data vs Kvrocks", flash, ("kvrocks",)),
    Row("hotreads", "hot reads beside reads from flash vs alone", hot_reads),
    once("idle", "idle three-zone cluster", lifecycle.idle),
    once("restart", "restart of three nodes with a long log vs an empty one", restart),
    once("start", "start of one node to the first PONG", lifecycle.start),
]
