"""The rows, in the order in which they run."""

from collections.abc import Callable
from dataclasses import dataclass

from ..context import Context
from ..lines import Line
from . import absence, complexity, growth, latency, lifecycle, memory, replicated, single, snapshot
from .changes import one_node as followed_node
from .changes import three_zones as followed_zones
from .documents import documents
from .encryption import one_node as encrypted_node
from .encryption import three_zones as encrypted_zones
from .endpoint import endpoint
from .flash import flash
from .hashes import hashes
from .levels import async_level, sync_level
from .moves import moves
from .regions import regions
from .restart import restart
from .sockets import io_threads
from .sweep import sweep
from .text import text
from .vectors import vectors
from .workloads import distant_zones, one_node, three_zones, tls


@dataclass(frozen=True)
class Row:
    name: str
    title: str
    run: Callable[[Context], list[Line]]
    # Programs that must be installed, beside redis-server and redis-benchmark.
    needs: tuple[str, ...] = ()


VALKEY = ("valkey-server",)

ROWS = [
    Row("workloads", "one node vs the faster peer, fsync on every write", one_node, VALKEY),
    Row("sweep", "the same, every command family on small and large values", sweep, VALKEY),
    Row("threads", "the command thread's CPU with an I/O thread", io_threads, (*VALKEY, "openssl")),
    Row("tls", "one node over TLS vs Valkey", tls, (*VALKEY, "openssl")),
    Row("quorum", "three zones vs one node of the faster peer", three_zones, VALKEY),
    Row("distance", "the same with a round trip of 1 ms between zones", distant_zones, VALKEY),
    Row("waitaof", "three zones vs Valkey with two replicas and WAITAOF 1 1", sync_level, VALKEY),
    Row("async", "three zones, async, vs Valkey alone and with two replicas", async_level, VALKEY),
    Row("encryption", "one node with a data key vs without", encrypted_node),
    Row("encrypted", "three zones with a data key vs without", encrypted_zones),
    Row("changes", "one node with a reader of all changes vs without", followed_node),
    Row("followed", "three zones with a reader of all changes vs without", followed_zones),
    Row("regions", "three zones with one peer region vs without; lag", regions),
    Row("single", "one data node, log on tmpfs, vs Redis without persistence", single.volatile),
    Row("types", "the same, other commands at pipeline 16", single.types),
    Row("json", "JSON commands vs our own GET and SET: CPU time; memory", documents),
    Row("vectors", "vector search vs the vector sets of Redis; restart, updates", vectors),
    Row("text", "text search vs RediSearch 1.2", text),
    Row("durable", "one data node with fsync vs Redis appendfsync always", single.durable),
    Row("zones", "three zones vs Redis without persistence", replicated.volatile),
    Row("etcd", "three zones vs three nodes of etcd", replicated.etcd, ("etcd", "etcdctl")),
    Row("wait", "three zones vs Redis, two replicas, WAIT 1, all always", replicated.wait),
    Row("endpoint", "the endpoint and twemproxy vs the direct port", endpoint, ("nutcracker",)),
    Row("commit", "latency of a commit vs fdatasync of the same disk", latency.commit),
    Row("tail", "p99.9 of GET at half load vs Redis without persistence", latency.tail),
    Row("pauses", "longest pause of the JVM in a mixed run", latency.pauses),
    Row("memory", "memory per element vs Redis", memory.memory),
    Row("growth", "throughput with many keys over that with few", growth.growth),
    Row("complexity", "1 M elements over 1 k, operation by operation", complexity.complexity),
    Row("snapshot", "while snapshots are made vs before", snapshot.snapshot),
    Row("load", "loading a file vs Redis", snapshot.load),
    Row("hashes", "millions of small hashes: pauses, and a restart vs Redis", hashes),
    Row("absence", "while a replica returns that missed 2 GB vs before", absence.absence),
    Row("moves", "while slots move between two shards vs before", moves),
    Row("flash", "five times the memory in data vs Kvrocks", flash, ("kvrocks",)),
    Row("idle", "idle three-zone cluster", lifecycle.idle),
    Row("restart", "restart of three nodes with a long log vs an empty one", restart),
    Row("start", "start of one node to the first PONG", lifecycle.start),
]
