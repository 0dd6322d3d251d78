"""What compaction rules add to the cost of a time series: for late samples, and in memory."""

import time
from collections.abc import Callable, Iterable

from ..context import Context
from ..lines import Line, Target, compare
from ..recorded import ask_all, request
from ..servers import EngramNode, Server
from ..sizes import HEAP
from .types import at_most, send

Sender = Callable[[str, range], list[bytes]]

DAY_MS, HOUR_S = 86_400_000, 3_600
AGGREGATORS = ("sum", "max", "twa")
# Each round sends one hour that the first day has missed. The first ones warm the node up.
LATE_HOURS, WARM_UP_ROUNDS = range(2, 22, 2), 5
TICKS, TICK_MS = 400_000, 100


def create(server: Server, key: str, retention_ms: int, aggregators: Iterable[str]) -> None:
    send(server, f"TS.CREATE {key} RETENTION {retention_ms}")
    for name in aggregators:
        rule = f"TS.CREATERULE {key} {key}:{name} AGGREGATION {name} {DAY_MS}"
        send(server, f"TS.CREATE {key}:{name}", rule)


def value(time_ms: int) -> str:
    return str(time_ms // TICK_MS * 7919 % 10_007 / 100)


def batch(key: str, times: range) -> list[bytes]:
    words: list[str | int] = [word for t in times for word in (key, t, value(t))]
    return [request("TS.MADD", *words)]


def transaction(key: str, times: range) -> list[bytes]:
    adds = [request("TS.ADD", key, t, value(t)) for t in times]
    return [request("MULTI"), *adds, request("EXEC")]


def hour(number: int) -> range:
    return range(1000 * HOUR_S * number, 1000 * HOUR_S * (number + 1), 1000)


def late_line(
    context: Context, server: Server, work: str, sender: Sender, target: Target | None
) -> Line:
    send(server, "FLUSHALL")
    took: dict[str, list[float]] = {"plain": [], "ruled": []}
    for key in took:
        create(server, key, 0, AGGREGATORS if key == "ruled" else ())
        for number in sorted(set(range(25)) - set(LATE_HOURS)):
            ask_all(server, batch(key, hour(number)))
    for number in LATE_HOURS:
        for key, times in took.items():
            requests = sender(key, hour(number))
            start = time.perf_counter()
            ask_all(server, requests)
            times.append(1000 * (time.perf_counter() - start))
    ruled, plain = took["ruled"][WARM_UP_ROUNDS:], took["plain"][WARM_UP_ROUNDS:]
    return compare(context.row, work, "ms", ruled, "no rules", plain, target)


def memory_line(context: Context, server: Server) -> Line:
    send(server, "FLUSHALL")
    sizes: dict[str, list[float]] = {}
    for key in ("plain", "ruled"):
        create(server, key, 60_000, ("max",) if key == "ruled" else ())
        for first in range(0, TICKS, HOUR_S):
            ask_all(server, batch(key, range(TICK_MS * first, TICK_MS * (first + HOUR_S), TICK_MS)))
        (size,) = ask_all(server, [request("MEMORY", "USAGE", key)])
        assert isinstance(size, int)
        sizes[key] = [size]
    work = "a minute's retention under a daily rule"
    return compare(context.row, work, "B", sizes["ruled"], "no rules", sizes["plain"], at_most(2))


def rules(context: Context) -> list[Line]:
    directory, flags = context.tmpfs() / "engram", ("--cluster-enabled", "no")
    server = context.run_server(lambda: EngramNode("engram", directory, HEAP, flags=flags))
    late = "3,600 late samples under three daily rules"
    return [
        late_line(context, server, f"{late}, as TS.MADD", batch, at_most(3)),
        late_line(context, server, f"{late}, as a transaction", transaction, None),
        memory_line(context, server),
    ]
