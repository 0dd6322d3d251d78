"""How long single requests take: tails under load, pauses of the JVM."""

import re
from datetime import datetime, timezone

from ..clients import Load, Sample, fill_strings
from ..context import Context
from ..lines import Line, Target, alone
from ..processes import BenchError
from ..rounds import Side
from ..servers import EngramNode, Redis, Server
from ..sizes import LARGE_HEAP

MIXED = ("80 GET {key}", "20 SET {key} {data}")
SHARE_OF_HIGHEST = 0.5
SAFEPOINT = re.compile(r'^\[([^\]]+)\].*Safepoint "([^"]+)".*Total:\s*(\d+) ns', re.MULTILINE)
FULL_COLLECTION = re.compile(r"Pause Full.*ms$", re.MULTILINE)
NS_PER_MS = 1e6


def _pair(context: Context, java_opts: str = "") -> tuple[EngramNode, Redis]:
    directory = context.tmpfs()
    ours = context.run_server(
        lambda: EngramNode("engram", directory / "engram", LARGE_HEAP, java_opts)
    )
    peer = context.run_server(lambda: Redis("redis", directory / "redis"))
    return ours, peer


def _highest_rate(context: Context, server: Server) -> float:
    """Throughput of the mix with one request per connection at a time."""
    return context.capacity(server, Load(MIXED, context.sizes.many_keys, writes=True))


def _p999(sample: Sample) -> float:
    return float(sample.details["kinds"]["GET"]["p99.9"])


def tail(context: Context) -> list[Line]:
    ours, peer = _pair(context)
    for server in (ours, peer):
        fill_strings(server, context.sizes.many_keys)
    highest = {server.name: _highest_rate(context, server) for server in (ours, peer)}
    peers = {name: SHARE_OF_HIGHEST * highest[peer.name] for name in highest}
    own = {name: SHARE_OF_HIGHEST * highest[name] for name in highest}
    work = "GET p99.9, half of {} highest load"
    lines = []
    for rates, text, target in (
        (own, work.format("its own"), Target(1.5, at_least=False)),
        (peers, work.format("Redis'"), None),
    ):
        lines.append(_tail_line(context, [ours, peer], rates, text, target))
    return lines


def _tail_line(
    context: Context,
    servers: list[Server],
    rates: dict[str, float],
    work: str,
    target: Target | None,
) -> Line:
    keys = context.sizes.many_keys
    sides = [Side(server, Load(MIXED, keys, rate=int(rates[server.name]))) for server in servers]
    rounds = context.measure(sides, context.sizes.open_loop_seconds)
    return rounds.against(servers[1].name, work=work, unit="ms", figure=_p999, target=target)


def pauses(context: Context) -> list[Line]:
    context.compaction = True
    sizes = context.sizes
    directory = context.tmpfs()
    log = directory / "pauses.log"
    java_opts = f"-Xlog:gc*,safepoint:file={log}:utctime:filecount=0"
    server = context.run_server(
        lambda: EngramNode("engram", directory / "engram", LARGE_HEAP, java_opts)
    )
    fill_strings(server, sizes.many_keys)
    rate = SHARE_OF_HIGHEST * _highest_rate(context, server)
    began = datetime.now(timezone.utc)
    sample = Load(MIXED, sizes.many_keys, rate=int(rate)).run(server, sizes.pause_run_seconds)
    ended = datetime.now(timezone.utc)
    text = log.read_text()
    full_count = len(FULL_COLLECTION.findall(text))
    # A run may be too short for any pause; a collection on demand shows that they are logged.
    server.jcmd("GC.run")
    if not SAFEPOINT.search(log.read_text()):
        raise BenchError(f"no safepoint is logged in {log}")
    pauses_ms = [(0.0, "none")] + [
        (int(total_ns) / NS_PER_MS, cause)
        for at, cause, total_ns in SAFEPOINT.findall(text)
        if began <= datetime.fromisoformat(at) <= ended
    ]
    longest_ms, cause = max(pauses_ms)
    context.say(
        f"{len(pauses_ms) - 1} safepoints, longest {longest_ms:.2f} ms ({cause}), full collections"
        f" since the start: {full_count},"
        f" p99.99 of GET {sample.details['kinds']['GET']['p99.99']} ms"
    )
    longest = alone(
        context.row,
        f"longest safepoint in {sizes.pause_run_seconds:.0f} s at {rate:,.0f}/s",
        "ms",
        [longest_ms],
        Target(5.0, at_least=False, of_ratio=False),
    )
    longest.rounds = {"pauses": sorted(pauses_ms, reverse=True)[:50], "ours": [sample]}
    full = alone(
        context.row,
        "full collections",
        "",
        [float(full_count)],
        Target(0.0, at_least=False, of_ratio=False),
    )
    return [longest, full]
