"""Text search in WordNet's definitions against RediSearch 1.2."""

import os
import random
import re
import time
from collections import Counter
from pathlib import Path

from ..context import Context
from ..corpus import definitions
from ..lines import Line, Target, alone, compare
from ..processes import BenchError
from ..recorded import ask_all, recorded_load, request
from ..rounds import Side
from ..servers import EngramNode, Redis, Server
from ..sizes import HEAP
from .memory import _live_bytes

MODULE = Path(os.environ.get("REDISEARCH_MODULE", "/usr/lib/redis/modules/redisearch.so"))
CONNECTIONS = 8
QUERIES = 200
# Both servers drop these, so no query has them.
STOP_WORDS = re.compile("into|such|that|their|then|there|these|they|this|will|with")


def words_of(text: str) -> list[str]:
    return re.findall("[a-z]+", text.lower())


def queries(texts: list[str]) -> dict[str, list[str]]:
    """By kind. Pairs are neighbors in some text, so each query has a result."""
    counts = Counter(word for text in texts for word in words_of(text))
    ranked = [w for w, _ in counts.most_common() if len(w) > 3 and not STOP_WORDS.fullmatch(w)]
    usable, choice = set(ranked), random.Random(1)
    found = (re.findall(r" ([a-z]+) ([a-z]+) ", text) for text in texts[: 20 * QUERIES])
    pairs = choice.sample([p for each in found for p in each if usable.issuperset(p)], QUERIES)
    return {
        "a rare word": choice.sample(ranked[5_000:20_000], QUERIES),
        "a common word": ranked[:QUERIES],
        "two words": [" ".join(pair) for pair in pairs],
        "either of two words": ["|".join(pair) for pair in pairs],
        "a phrase": [f'"{first} {second}"' for first, second in pairs],
        "a prefix": [word[:4] + "*" for word in choice.sample(ranked[:5_000], QUERIES)],
    }


def indexing_rate(server: Server, texts: list[str]) -> float:
    """Starts empty, and ends when a search sees every document."""
    if isinstance(server, EngramNode):
        writes = [request("HSET", f"t:{n}", "body", text) for n, text in enumerate(texts)]
    else:
        add = ("FT.ADD", "t")
        writes = [request(*add, f"t:{n}", 1, "FIELDS", "body", t) for n, t in enumerate(texts)]
    ask_all(server, [request("FLUSHALL"), request("FT.CREATE", "t", "SCHEMA", "body", "TEXT")])
    began = time.monotonic()
    ask_all(server, [*writes, request("FT.SEARCH", "t", "zebra")])
    return len(texts) / (time.monotonic() - began)


def growth_line(context: Context, server: EngramNode, texts: list[str]) -> Line:
    ask_all(server, [request("FLUSHALL")])
    empty, sizes = _live_bytes(server), []
    for count in (len(texts) // 10, len(texts) // 10 * 10):
        indexing_rate(server, texts[:count])
        sizes.append(_live_bytes(server) - empty)
    work, target = "live data of ten times the documents", Target(12, False, of_ratio=False)
    return alone(context.row, work, "×", [sizes[1] / sizes[0]], target)


def text(context: Context) -> list[Line]:
    if not MODULE.exists():
        raise BenchError(f"{MODULE} is missing: apt-get install redis-redisearch")
    texts, directory = definitions(), context.tmpfs()
    ours = context.run_server(lambda: EngramNode("engram", directory / "engram", HEAP))
    peer = context.run_server(
        lambda: Redis("redisearch", directory / "redis", "--loadmodule", str(MODULE))
    )
    servers: list[Server] = [ours, peer]
    own, theirs = context.interleave(servers, lambda server: indexing_rate(server, texts))
    work = f"indexing {len(texts):,} texts"
    lines = [compare(context.row, work, "/s", own, peer.name, theirs, Target(1.0))]
    for kind, each in queries(texts).items():
        requests = [request("FT.SEARCH", "t", query) for query in each]
        sides = [
            Side(server, recorded_load(kind, server, requests, CONNECTIONS, context.disk()))
            for server in servers
        ]
        lines += context.throughput(sides[0], sides[1], Target(1.0))
    return [*lines, growth_line(context, ours, texts)]
