"""The time until a write is visible in the peer region, at half the load that both sustain."""

import bisect
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from statistics import median

from ..clients import Load, Sample
from ..context import Context
from ..lines import Line, Target
from ..processes import BenchError
from ..resp import ANSWER_SECONDS, Resp
from ..rounds import Side
from ..servers import EngramRegion, Server
from .regions import SettledLoad, start_region
from .workloads import SET_PIPELINED

PROBE_KEY = "lag-probe"
PROBE_INTERVAL_SECONDS = 0.005
POLL_SECONDS = 0.002
# The load runs so long before the first probe, so that a backlog can build up.
LEAD_SECONDS = 0.5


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


class ProbedLoad(Load):
    """An open loop with probes beside it. Each run starts without a backlog."""

    def run(self, server: Server, seconds: float) -> Sample:
        assert isinstance(server, EngramRegion)
        with Resp(server.port) as client:
            client.ask("SET", PROBE_KEY, "0")
        server.await_peer()

        def probe() -> list[float]:
            time.sleep(LEAD_SECONDS)
            return sorted(probe_lags_ms(server, seconds))

        with ThreadPoolExecutor(1) as pool:
            probing = pool.submit(probe)
            sample = super().run(server, LEAD_SECONDS + seconds)
            lags = probing.result()
        sample.details["p99_lag_ms"] = lags[len(lags) * 99 // 100]
        return sample


def lag(context: Context) -> list[Line]:
    region = start_region(context)
    seconds = context.sizes.long_round_seconds
    closed = context.measure([Side(region, SET_PIPELINED.as_a(SettledLoad))], seconds)
    sustained = closed.against(
        work=f"{closed.work} that both regions sustain",
        figure=lambda sample: float(sample.details["delivered_rate"]),
    )
    half = int(median(sustained.ours) / 2)
    # In an open loop, the floor would only repeat the offered rate.
    load = replace(SET_PIPELINED, rate=half, writes=False).as_a(ProbedLoad)
    rounds = context.measure([Side(region, load)], seconds)
    line = rounds.against(
        work="p99 lag at half of that, {:,.0f} SET/s, on a link without delay",
        unit="ms",
        figure=lambda sample: float(sample.details["p99_lag_ms"]),
        target=Target(100, at_least=False, of_ratio=False),
    )
    line.conditions, line.cold = [half], sorted({*closed.cold, *rounds.cold})
    return [*closed.over_floor(), sustained, line]
