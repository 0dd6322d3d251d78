"""A large text index: searches during FT.ALTER, a restart, and an export through a cursor."""

import time
from typing import Any, cast

from ..context import Context
from ..corpus import definitions
from ..lines import Line, Target, alone, compare
from ..processes import BenchError
from ..recorded import ask_all, request
from ..resp import Resp, RespError, info
from ..servers import EngramNode, launcher
from ..sizes import HEAP
from .hashes import Restartable

CREATE = "FT.CREATE i SCHEMA body TEXT kind TAG n NUMERIC"
KINDS = 100
COUNT = "FT.SEARCH i @kind:{k0} LIMIT 0 0"
SEARCH_INTERVAL_SECONDS = 0.01
EXPORTED_SHARE = 0.8


def indexes(context: Context) -> list[Line]:
    documents, directory = context.sizes.indexed_documents, context.disk()
    server = context.run_server(lambda: EngramNode("engram", directory / "engram", HEAP))
    context.prepare(server)
    _write(server, documents)
    with Resp(server.port) as client:
        client.ask("SAVE")
        client.ask(*CREATE.split())
        build_seconds = _await_search(client, documents)
        failures, slowest_ms = _search_during_alter(client, documents)
    server.stop()

    restarted = Restartable("engram", [launcher(), "node"], directory, documents)
    context.callback(restarted.stop)
    restarted.restart()
    with Resp(restarted.port) as client:
        wait_seconds = _await_search(client, documents)
        used = int(info(restarted.port, "memory")["used_memory"])
        client.ask("CONFIG", "SET", "maxmemory", str(int(used / EXPORTED_SHARE)))
        export_rate = _export(client, documents)

    row, none = context.row, Target(0, at_least=False, of_ratio=False)
    return [
        alone(row, f"failed searches during FT.ALTER of {documents:,}", "", [failures], none),
        alone(row, "slowest search during FT.ALTER", "ms", [slowest_ms]),
        compare(
            row,
            "after a restart, from the first read to the first search",
            "s",
            [wait_seconds],
            "build",
            [build_seconds],
            Target(0.2, at_least=False),
        ),
        alone(row, "rows of a cursor, with 80 % of maxmemory used", "/s", [export_rate]),
    ]


def _write(server: EngramNode, documents: int) -> None:
    texts = definitions()

    def write(n: int) -> bytes:
        text = texts[n % len(texts)]
        return request("HSET", f"d:{n}", "body", text, "kind", f"k{n % KINDS}", "n", n, "late", n)

    ask_all(server, [request("FLUSHALL"), *map(write, range(documents))])


def _is_complete(reply: object, documents: int) -> bool:
    return reply == [documents // KINDS]


def _await_search(client: Resp, documents: int) -> float:
    began = time.monotonic()
    reply = client.ask(*COUNT.split(), "TIMEOUT", "0")
    if not _is_complete(reply, documents):
        raise BenchError(f"a search has found {reply}")
    return time.monotonic() - began


def _search_during_alter(client: Resp, documents: int) -> tuple[int, float]:
    """Returns the number of errors and wrong answers, and the longest time in milliseconds."""
    client.ask("FT.ALTER", "i", "SCHEMA", "ADD", "late", "NUMERIC")
    failures, slowest, indexing = 0, 0.0, True
    while indexing:
        time.sleep(SEARCH_INTERVAL_SECONDS)
        began = time.monotonic()
        try:
            failures += not _is_complete(client.ask(*COUNT.split()), documents)
        except RespError:
            failures += 1
        slowest = max(slowest, time.monotonic() - began)
        fields = cast(list[Any], client.ask("FT.INFO", "i"))
        failures += int(fields[fields.index("num_docs") + 1]) != documents
        indexing = int(fields[fields.index("indexing") + 1]) != 0
    return failures, 1_000 * slowest


def _export(client: Resp, documents: int) -> float:
    began, rows = time.monotonic(), 0
    command = ["FT.AGGREGATE", "i", "*", "LOAD", "*", "WITHCURSOR"]
    while command:
        page, cursor = cast(list[Any], client.ask(*command))
        rows += len(page) - 1
        command = ["FT.CURSOR", "READ", "i", str(cursor)] if cursor else []
    if rows != documents:
        raise BenchError(f"a cursor has returned {rows} of {documents} rows")
    return rows / (time.monotonic() - began)
