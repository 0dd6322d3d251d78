"""Pipelined writes in a region with one peer, against the same cluster without regions."""

import bisect
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from ..clients import Load, RedisBenchmark, Sample
from ..context import Context, Side, median_us
from ..lines import Line, Target, alone, compare
from ..processes import BenchError
from ..resp import ANSWER_SECONDS, Resp
from ..servers import EngramRegion, EngramZones, Server
from .workloads import KEYS, PIPELINE

FLAGS = ("--cluster-enabled", "no", "--heap", "1g")
PROBE_KEY = "lag-probe"
PROBE_INTERVAL_SECONDS = 0.005
POLL_SECONDS = 0.002
# Until the load generator's JVM sends at its full rate.
LOAD_START_SECONDS = 1.5


@dataclass(frozen=True)
class DrainedBenchmark(RedisBenchmark):
    """Also counts the CPU time that the region needs afterwards to send and settle the writes."""

    def run(self, server: Server, seconds: float, rate: float) -> Sample:
        assert isinstance(server, EngramRegion)
        before, began = server.cpu_seconds(), time.monotonic()
        sample = super().run(server, seconds, rate)
        during, ended = server.cpu_seconds() - before, time.monotonic()
        server.await_peer()
        # The rate that both regions sustain, since the peer shares the machine.
        sent_s = ended - began
        sample.details["drained_rate"] = sample.rate * sent_s / (time.monotonic() - began)
        server.await_settled()
        if during:
            sample.server_us_per_op *= (server.cpu_seconds() - before) / during
        return sample


def probe_lags_ms(region: EngramRegion, seconds: float) -> list[float]:
    """For each of evenly spaced writes, the time from its reply until the peer returns it."""
    deadline = time.monotonic() + seconds + ANSWER_SECONDS
    with Resp(region.port) as writer, Resp(region.peer_port) as reader:

        def write() -> list[float]:
            acknowledged, end = [], time.monotonic() + seconds
            while time.monotonic() < end:
                writer.ask("INCR", PROBE_KEY)
                acknowledged.append(time.monotonic())
                time.sleep(PROBE_INTERVAL_SECONDS)
            return acknowledged

        values, times = [0], [0.0]
        with ThreadPoolExecutor(1) as pool:
            writing = pool.submit(write)
            while not writing.done() or values[-1] < len(writing.result()):
                if time.monotonic() > deadline:
                    raise BenchError("the peer did not receive the probes")
                values.append(int(str(reader.ask("GET", PROBE_KEY))))
                times.append(time.monotonic())
                time.sleep(POLL_SECONDS)
    return [
        1e3 * max(0.0, times[bisect.bisect_left(values, number)] - at)
        for number, at in enumerate(writing.result(), 1)
    ]


def p99_lag_ms(region: EngramRegion, rate: float, seconds: float) -> float:
    with Resp(region.port) as client:
        client.ask("SET", PROBE_KEY, "0")
    region.await_settled()
    # Otherwise the generator's optimizing compiler takes a CPU from the servers.
    flags = ("-XX:TieredStopAtLevel=1",)
    load = Load(("100 SET {key} {data}",), KEYS, pipeline=PIPELINE, rate=int(rate), jvm_flags=flags)
    with ThreadPoolExecutor(1) as pool:
        loading = pool.submit(load.run, region, seconds + 2 * LOAD_START_SECONDS)
        time.sleep(LOAD_START_SECONDS)
        lags = sorted(probe_lags_ms(region, seconds))
        loading.result()
    return lags[len(lags) * 99 // 100]


def per_cpu_second(samples: list[Sample]) -> list[float]:
    return [1e6 / sample.server_us_per_op for sample in samples]


def regions(context: Context) -> list[Line]:
    region = context.run_server(lambda: EngramRegion(context.disk() / "engram", *FLAGS))
    plain = context.run_server(lambda: EngramZones(context.disk() / "engram", *FLAGS))
    plain.name = "no regions"
    lines, rates = [], {}
    for test in ("set", "incr"):
        load = RedisBenchmark(test, PIPELINE, KEYS)
        ours, theirs = context.samples(
            [Side(region, DrainedBenchmark(test, PIPELINE, KEYS)), Side(plain, load)]
        )
        line = compare(
            context.row,
            f"{load.label()}, per CPU second",
            "/s",
            per_cpu_second(ours),
            plain.name,
            per_cpu_second(theirs),
            Target(0.5),
        )
        line.ours_us_per_op, line.peer_us_per_op = median_us(ours), median_us(theirs)
        line.rounds = {"ours": ours, "peer": theirs}
        lines.append(line)
        rates[test] = statistics.median(sample.details["drained_rate"] for sample in ours)
    half = rates["set"] / 2
    lags = [
        p99_lag_ms(region, half, context.sizes.measure_seconds) for _ in range(context.sizes.rounds)
    ]
    target = Target(100, at_least=False, of_ratio=False)
    return [*lines, alone(context.row, f"p99 lag at {half:,.0f} SET/s", "ms", lags, target)]
