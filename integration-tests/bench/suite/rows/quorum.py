"""Writes in three zones. The three nodes and the client share this machine's CPUs and disk."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import replace
from statistics import mean, median

from .. import resp
from ..clients import SET, Load, Sample
from ..context import Context
from ..lines import OURS, Line, Target, alone, compare
from ..processes import BenchError
from ..rounds import FLOOR, Rounds, Side
from ..servers import EngramZones, Etcd, Redis, Server, ValkeyWithReplicas
from ..sizes import HEAP, NODES
from ..warmup import RECORD_LOAD, Piece
from ..zones import DistantZones
from .workloads import SET_ALONE, SET_LARGE, SET_PIPELINED, start_peers

ROUND_TRIP_SECONDS = 0.001
COLD_SECONDS = 10.0
WARM_SHARE = 0.9
# A single piece may reach the warm rate by chance.
SMOOTHED_PIECES = 3
# Like a commit, this returns when the write is on two disks.
SET_AND_WAITAOF = ("100 SET {key} {data} ; WAITAOF 1 1 0",)
SET_EIGHT = replace(SET, connections=8)
# The load, its target over the floor, and that over three Valkeys.
CASES = (
    (SET_ALONE, Target(0.6), None),
    (SET_EIGHT, Target(0.9), Target(2.8)),
    (SET, None, Target(2.3)),
    (SET_PIPELINED, None, None),
    (replace(SET, keys=8_000, data_bytes=4 << 10), Target(0.65), Target(1.6)),
    (SET_LARGE, Target(0.5), Target(1.8)),
)


def start_zones(context: Context) -> EngramZones:
    flags = ("--cluster-enabled", "no", "--heap", HEAP)
    return context.run_server(lambda: EngramZones(context.disk() / "engram", *flags))


def start_valkeys(context: Context, fsync: str) -> Server:
    return context.run_server(lambda: ValkeyWithReplicas(context.disk() / "valkey", fsync))


def tail(rounds: Rounds, target: Target | None = None) -> Line:
    """Engram's p99 over its p50."""
    work = f"p99 of {rounds.work}"
    line = rounds.against(work=work, unit="ms", figure=lambda each: each.p99_ms, target=target)
    line.peers = {"own p50": [each.p50_ms for each in rounds.ours]}
    return line


def suits_waitaof(load: Load) -> bool:
    """WAITAOF blocks a pipeline, and on one connection it waits for a timer of the replicas."""
    return load.connections > 1 and load.pipeline == 1


def cold_lines(pieces: list[Piece], floor: Sample, warm: Rounds) -> list[Line]:
    """What the warm-up shows of a cluster that has just started."""
    first = [piece.sample for piece in pieces if piece.seconds <= COLD_SECONDS]
    first = first or [pieces[0].sample]
    work, rates = f"first {COLD_SECONDS:.0f} s of {warm.work}", [mean(each.rate for each in first)]
    lines = [
        compare(warm.row, work, "/s", rates, name, [rate])
        for name, rate in ((FLOOR, floor.rate), ("warm", warm.median_rate()))
    ]
    reached = [
        piece.seconds
        for place, piece in enumerate(pieces)
        if median(each.sample.rate for each in pieces[place : place + SMOOTHED_PIECES])
        >= WARM_SHARE * warm.median_rate()
    ]
    work = f"time to {100 * WARM_SHARE:.0f} % of the warm {warm.work}"
    lines.append(alone(warm.row, work, "s", [min(reached, default=pieces[-1].seconds)]))
    lines[0].rounds = {"pieces": first}
    for line in lines[1:]:
        line.cold = warm.cold
    return lines


def three_zones(context: Context) -> list[Line]:
    lone = [] if context.sizes.name == "short" else start_peers(context)
    valkeys = start_valkeys(context, "always")
    # This also lets the load generator compile, before it meets the cold cluster.
    floor = RECORD_LOAD.run(context.floor(NODES), context.sizes.long_round_seconds)
    ours = start_zones(context)
    pieces = context.write_records(ours)
    lines, last = [], []
    for load, of_floor, of_valkeys in CASES:
        sides = [Side(server, load) for server in (ours, *lone)]
        if suits_waitaof(load):
            sides.append(Side(valkeys, replace(load, requests=SET_AND_WAITAOF)))
        rounds = context.measure(sides)
        lines += rounds.over_floor(of_floor)
        if suits_waitaof(load):
            lines.append(rounds.against(valkeys.name, target=of_valkeys))
        if lone:
            lines.append(rounds.against(*(server.name for server in lone)))
        if load == SET_PIPELINED:
            lines.append(tail(rounds, Target(3, at_least=False)))
        if load == RECORD_LOAD:
            last = cold_lines(pieces, floor, rounds)
    return lines + last


def failover(context: Context) -> list[Line]:
    """The replicas follow the same load that the new primary then gets."""
    sizes, floor = context.sizes, context.floor(NODES)
    ours = start_zones(context)
    context.prepare(ours)
    SET_EIGHT.run(ours, sizes.replica_seconds - sizes.takeover_seconds)
    # After a failover, the new primary's compilers would take CPU time from the floor.
    floor_sample = SET_EIGHT.run(floor, sizes.long_round_seconds)
    old = SET_EIGHT.run(ours, sizes.takeover_seconds)
    with ThreadPoolExecutor(1) as thread:
        command = thread.submit(ours.plan_failover)
        while not command.done() and resp.info(ours.port, "replication")["role"] == "master":
            # The former primary refuses the writes of the last piece.
            with suppress(BenchError):
                SET_EIGHT.run(ours, sizes.measure_seconds)
        if command.done():
            command.result()
        ours.await_successor()
        planned = SET_EIGHT.run(ours, sizes.takeover_seconds)
        command.result()
    ours.fail_over()
    cold = SET_EIGHT.run(ours, sizes.takeover_seconds)
    others = {"old primary": [old], FLOOR: [floor_sample]}
    lines = []
    for event, new, target in (
        ("`engram failover`", planned, Target(0.7)),
        ("`FAILOVER` to a cold replica", cold, None),
    ):
        work = f"{SET_EIGHT.label()}, first {sizes.takeover_seconds:g} s after {event}"
        rounds = Rounds(context.row, work, {OURS: [new], **others})
        lines += rounds.lines("old primary", target=target)
    return lines


def distant_zones(context: Context) -> list[Line]:
    ours = context.run_server(lambda: DistantZones(context.disk(), HEAP, ROUND_TRIP_SECONDS))
    lines = []
    for load in (SET_ALONE, SET, SET_PIPELINED):
        rounds = context.measure([Side(ours, load)])
        lines += rounds.over_floor()
    return [*lines, tail(rounds)]


def async_level(context: Context) -> list[Line]:
    ours = start_zones(context)
    # Async writes share records, so they would log too few for the warm-up.
    context.write_records(ours)
    with resp.Resp(ours.port) as client:
        client.ask("CONFIG", "SET", "async-users", "default")
    directory = context.disk() / "valkey"
    lone = context.run_server(lambda: Redis("valkey", directory, program="valkey-server"))
    replicated = start_valkeys(context, "everysec")
    lines = []
    for peer, load, limit in (
        (lone, SET_ALONE, 0.8),
        (replicated, SET, 1.0),
        (replicated, SET_PIPELINED, 1.0),
    ):
        lines += context.throughput(Side(ours, load), Side(peer, load), Target(limit))
    if resp.info(ours.port)["async_replies"] == "0":
        raise BenchError("the connections were not async")
    return lines


def etcd(context: Context) -> list[Line]:
    ours = start_zones(context)
    peer = context.run_server(lambda: Etcd(context.disk() / "etcd"))
    lines = []
    for load, limit in ((SET, 3.0), (SET_PIPELINED, 8.0)):
        put = replace(load, requests=("100 PUT {key} {data}",), etcd=True)
        lines += context.throughput(Side(ours, load), Side(peer, put), Target(limit))
    return lines
