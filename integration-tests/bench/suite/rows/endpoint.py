"""The endpoint and twemproxy, each against the direct port of the same primary."""

from dataclasses import replace

from .. import resp
from ..clients import GET, SET, fill_strings
from ..context import Context
from ..lines import Line, Target
from ..processes import free_ports
from ..proxies import nutcracker
from ..rounds import Side
from ..servers import EngramZones, Front
from ..sizes import KEYS, NODES

PIPELINE = 16


def endpoint(context: Context) -> list[Line]:
    first = free_ports(NODES)
    flags = ("--endpoint-port", str(first), "--heap", "1g", "--election-timeout-ms", "2000")
    cluster = context.run_server(lambda: EngramZones(context.disk() / "cluster", *flags))
    with resp.Resp(cluster.port) as primary:
        setting = primary.ask("CONFIG", "GET", "endpoint-port")
    assert isinstance(setting, list)
    local = int(setting[1])
    remote = first if local != first else first + 1
    fronts = [
        (Front("same process", local, cluster), Target(0.9)),
        (Front("one hop", remote, cluster), Target(0.5)),
        (nutcracker(context, cluster), None),
    ]
    fill_strings(cluster, KEYS)
    lines = []
    for load in (replace(SET, pipeline=PIPELINE), replace(GET, pipeline=PIPELINE)):
        sides = [Side(cluster, load, "direct"), *(Side(front, load) for front, _ in fronts)]
        rounds = context.measure(sides)
        lines += rounds.over_floor()
        for front, target in fronts:
            work = f"{load.label()}, {front.name}"
            lines.append(rounds.against("direct", side=front.name, work=work, target=target))
    return lines
