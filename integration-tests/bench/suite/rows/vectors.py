"""Vector search on real embeddings against the vector sets of Redis."""

import json
import shutil
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from ..context import Context
from ..corpus import DIMENSIONS, Embeddings, embeddings
from ..lines import Line, Target, alone, compare
from ..processes import BenchError, await_true
from ..recorded import Reply, ask_all, recorded_load, request
from ..resp import info
from ..rounds import Side
from ..servers import EngramNode, Redis, Server
from ..sizes import HEAP
from .memory import _live_bytes

K, M, CONSTRUCTION = 10, 16, 200
CONNECTIONS = 8
BEAMS = (10, 12, 14, 16, 20, 24, 28, 32, 40, 48, 56, 64, 80, 96, 128, 160, 200, 300, 500, 1000)
# Name, every how manyth vector matches, recall, and the least ratio.
SEARCHES = (
    ("KNN", 1, 0.95, 1.2),
    ("KNN", 1, 0.99, 1.2),
    ("KNN, filter of 10 %", 10, 0.95, 3.0),
    ("KNN, filter of 1 %", 100, 0.95, 3.0),
)
LINK_SECONDS = 600.0
CREATE = request(
    *("FT.CREATE", "v", "PREFIX", 1, "v:", "SCHEMA", "part", "TAG", "e", "VECTOR", "HNSW", 10),
    *("TYPE", "FLOAT32", "DIM", DIMENSIONS, "DISTANCE_METRIC", "COSINE"),
    *("M", M, "EF_CONSTRUCTION", CONSTRUCTION),
)

# The request for a query vector, a filter's step and a beam.
Search = Callable[[bytes, int, int], bytes]


def knn(vector: bytes, step: int, beam: int) -> bytes:
    where = "*" if step == 1 else f"@part:{{{step}}}"
    query = f"{where}=>[KNN {K} @e $q EF_RUNTIME {beam}]"
    return request("FT.SEARCH", "v", query, "NOCONTENT", "PARAMS", 2, "q", vector, "DIALECT", 2)


def vsim(*options: str) -> Search:
    def search(vector: bytes, step: int, beam: int) -> bytes:
        where = () if step == 1 else ("FILTER", f".every{step}", "FILTER-EF", 1_000_000)
        return request("VSIM", "v", "FP32", vector, "COUNT", K, "EF", beam, *where, *options)

    return search


def hset(number: int, vector: bytes) -> bytes:
    parts = ",".join(str(step) for step in (1, 10, 100) if number % step == 0)
    return request("HSET", f"v:{number}", "part", parts, "e", vector)


def vadd(number: int, vector: bytes) -> bytes:
    attributes = json.dumps({f"every{step}": int(number % step == 0) for step in (10, 100)})
    options = ("M", M, "EF", CONSTRUCTION, "SETATTR", attributes)
    return request("VADD", "v", "FP32", vector, f"v:{number}", *options)


def recall(replies: list[Reply], truth: list[set[int]], shift: int = 0, count: int = 0) -> float:
    """With a shift, key n holds the vector n + shift of `count`."""
    found = 0
    for reply, nearest in zip(replies, truth, strict=True):
        assert isinstance(reply, list)
        numbers = [int(key[2:]) for key in reply if isinstance(key, bytes)]
        found += len(nearest & {(n + shift) % count if shift else n for n in numbers})
    return found / (K * len(truth))


def await_graph(server: Server) -> None:
    ask_all(server, [request("FT.SEARCH", "v", "*", "LIMIT", 0, 0, "TIMEOUT", 0)])
    await_true(
        lambda: info(server.port)["search_unlinked_vectors"] == "0", "the graph", LINK_SECONDS
    )


def seconds_to_store(server: Server, requests: list[bytes]) -> float:
    began = time.monotonic()
    ask_all(server, requests)
    if isinstance(server, EngramNode):
        await_graph(server)
    return time.monotonic() - began


@dataclass
class Vectors:
    context: Context
    data: Embeddings
    directory: Path

    def start(self, name: str, earlier: str | None = None) -> EngramNode:
        """Starts a node, on the files of a stopped one if that is given."""
        flags = ("--dir", str(self.directory / (earlier or name)))
        return self.context.run_server(
            lambda: EngramNode("engram", self.directory / name, HEAP, flags=flags)
        )

    def hashes(self, shift: int = 0) -> list[bytes]:
        base = self.data.base
        return [hset(number, base[(number + shift) % len(base)]) for number in range(len(base))]

    def side(self, server: Server, search: Search, name: str, step: int, goal: float) -> Side:
        """The load with the narrowest beam that reaches a recall."""
        count = len(self.data.queries) if step == 1 else len(self.data.queries) // 5
        for beam in BEAMS:
            requests = [search(query, step, beam) for query in self.data.queries[:count]]
            reached = recall(ask_all(server, requests), self.data.truth[step][:count])
            if reached >= goal:
                self.context.say(f"{name}: {server.name} has {reached:.3f} with a beam of {beam}")
                load = recorded_load(name, server, requests, CONNECTIONS, self.context.disk())
                return Side(server, load)
        raise BenchError(f"{name}: {server.name} reaches only {reached:.3f}")

    def search_lines(self, ours: Server, peer: Server) -> list[Line]:
        lines = []
        for kind, step, goal, limit in SEARCHES:
            name = f"{kind}, recall {goal}"
            searches = ((ours, knn), (peer, vsim()), (peer, vsim("NOTHREAD")))
            sides = [self.side(server, search, name, step, goal) for server, search in searches]
            sides[1].name, sides[2].name = "VSIM", "VSIM NOTHREAD"
            rounds = self.context.measure(sides)
            lines += rounds.lines(*(side.name for side in sides[1:]), target=Target(limit))
        return lines

    def figure(self, work: str, unit: str, value: float, limit: float) -> Line:
        target = Target(limit, at_least=False, of_ratio=False)
        return alone(self.context.row, work, unit, [value], target)

    def default_recall(self, server: Server, shift: int) -> float:
        replies = ask_all(server, (knn(query, 1, 48) for query in self.data.queries))
        return recall(replies, self.data.truth[1], shift, len(self.data.base))

    def replacement_lines(self, server: EngramNode) -> list[Line]:
        recall_before, bytes_before = self.default_recall(server, 0), _live_bytes(server)
        shifts = [len(self.data.base) * turn // 4 for turn in (1, 2, 3)]
        for shift in shifts:
            seconds_to_store(server, self.hashes(shift))
        lost = recall_before - self.default_recall(server, shifts[-1])
        growth = _live_bytes(server) / bytes_before
        work = "after replacing every vector three times"
        return [
            self.figure(f"recall lost {work}", "%", 100 * lost, 1),
            self.figure(f"live data {work}", "%", 100 * growth, 105),
        ]

    def bytes_without_index(self) -> int:
        server = self.start("plain")
        ask_all(server, self.hashes())
        live = _live_bytes(server)
        server.stop()
        shutil.rmtree(self.directory / "plain")
        return live


def vectors(context: Context) -> list[Line]:
    run = Vectors(context, embeddings(), context.tmpfs())
    count, plain_bytes = len(run.data.base), run.bytes_without_index()
    ours = run.start("first")
    peer = context.run_server(lambda: Redis("redis", run.directory / "redis"))
    ask_all(ours, [CREATE])
    build = seconds_to_store(ours, run.hashes())
    peer_build = seconds_to_store(peer, [vadd(*each) for each in enumerate(run.data.base)])
    work, own_rate = f"building with {count:,} vectors", [count / build]
    per_vector = (_live_bytes(ours) - plain_bytes) / count
    lines = [
        compare(context.row, work, "/s", own_rate, "VADD", [count / peer_build], Target(1.5)),
        run.figure("live data per vector, beyond its hash", "B", per_vector, 700),
        *run.search_lines(ours, peer),
    ]
    peer.stop()
    ours.stop()
    began = time.monotonic()
    ours = run.start("second", earlier="first")
    await_graph(ours)
    restart, fifth = [time.monotonic() - began], Target(0.2, at_least=False)
    work = "restart, to a complete graph"
    lines.append(compare(context.row, work, "s", restart, "own build", [build], fifth))
    return lines + run.replacement_lines(ours)
