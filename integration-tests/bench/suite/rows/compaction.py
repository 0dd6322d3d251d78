"""Sustained writes while the servers take snapshots or rewrite their logs, as by default."""

from dataclasses import replace

from ..clients import Load, Sample, fill_strings
from ..context import Context
from ..lines import Line
from ..resp import info
from ..rounds import Side
from ..servers import Server
from .workloads import SET_PIPELINED, start_node, start_peers


class SnapshotCountingLoad(Load):
    def run(self, server: Server, seconds: float) -> Sample:
        before = int(info(server.port, "persistence")["rdb_saves"])
        sample = super().run(server, seconds)
        sample.details["snapshots"] = int(info(server.port, "persistence")["rdb_saves"]) - before
        return sample


def compaction(context: Context) -> list[Line]:
    context.compaction = True
    ours, peers = start_node(context), start_peers(context)
    load = replace(SET_PIPELINED, keys=context.sizes.keys)
    for server in (ours, *peers):
        fill_strings(server, load.keys)
    sides = [Side(ours, load.as_a(SnapshotCountingLoad)), *(Side(peer, load) for peer in peers)]
    rounds = context.measure(sides, context.sizes.sustained_seconds, rounds=1)
    rounds.work += f" for {context.sizes.sustained_seconds:g} s"
    lines = rounds.lines(*(peer.name for peer in peers))
    lines[0].work += ", with {:g} snapshots"
    lines[0].conditions = [sample.details["snapshots"] for sample in rounds.ours]
    work = f"p99 of {rounds.work}"
    return lines + [
        rounds.against(peer.name, work=work, unit="ms", figure=lambda sample: sample.p99_ms)
        for peer in peers
    ]
