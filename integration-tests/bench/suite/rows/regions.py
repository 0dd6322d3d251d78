"""Pipelined writes in a region with one peer, against the same cluster without regions."""

import time

from ..clients import Load, Sample, command
from ..context import Context
from ..lines import Line, Target
from ..rounds import Side
from ..servers import EngramRegion, EngramZones, Server
from ..sizes import KEYS
from .workloads import PIPELINE, SET_PIPELINED

FLAGS = ("--cluster-enabled", "no", "--heap", "1g")
INCR = command("INCR", PIPELINE, KEYS, "INCR", "counter:{number}", writes=True)


class DeliveredLoad(Load):
    """Ends when the peer has applied the writes."""

    def run(self, server: Server, seconds: float) -> Sample:
        assert isinstance(server, EngramRegion)
        began = time.monotonic()
        sample = super().run(server, seconds)
        server.await_peer()
        # The rate that both regions sustain, since the peer shares the machine.
        sample.details["delivered_rate"] = sample.details["total"] / (time.monotonic() - began)
        return sample


class SettledLoad(DeliveredLoad):
    """Also counts the CPU time that the region needs afterwards to send and settle the writes."""

    def for_warm_up(self) -> Load:
        """A warm-up that settled after each piece would mostly wait."""
        return self.as_a(DeliveredLoad)

    def run(self, server: Server, seconds: float) -> Sample:
        assert isinstance(server, EngramRegion)
        server.await_settled()
        before = server.cpu_seconds()
        sample = super().run(server, seconds)
        server.await_settled()
        sample.server_us_per_op = 1e6 * (server.cpu_seconds() - before) / sample.details["total"]
        return sample


def start_region(context: Context) -> EngramRegion:
    return context.run_server(lambda: EngramRegion(context.disk() / "engram", *FLAGS))


def regions(context: Context) -> list[Line]:
    region = start_region(context)
    plain = context.run_server(lambda: EngramZones(context.disk() / "engram", *FLAGS))
    lines = []
    for load in (SET_PIPELINED, INCR):
        sides = [Side(region, load.as_a(SettledLoad)), Side(plain, load, "no regions")]
        rounds = context.measure(sides, context.sizes.long_round_seconds)
        lines += rounds.over_floor()
        lines.append(
            rounds.against(
                "no regions",
                work=f"{rounds.work}, per CPU second",
                figure=lambda sample: 1e6 / sample.server_us_per_op,
                target=Target(0.5),
            )
        )
    return lines
