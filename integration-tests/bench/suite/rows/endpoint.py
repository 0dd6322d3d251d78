"""The endpoint and twemproxy, each against the direct port of the same primary."""

from dataclasses import replace

from .. import resp
from ..clients import GET, SET, fill_strings
from ..context import Context
from ..lines import Line, Target
from ..processes import Child, await_true, free_ports
from ..rounds import Side
from ..servers import START_SECONDS, EngramZones, Front, Server
from ..sizes import KEYS, NODES

PIPELINE = 16


def nutcracker(context: Context, cluster: Server) -> Front:
    directory = context.disk()
    port = free_ports(2)
    file = directory / "nutcracker.yml"
    file.write_text(
        f"pool:\n  listen: 127.0.0.1:{port}\n  redis: true\n"
        f"  servers:\n    - 127.0.0.1:{cluster.port}:1\n"
    )
    command = ["nutcracker", "-c", str(file), "-a", "127.0.0.1", "-s", str(port + 1)]
    child = Child("nutcracker", command, directory / "output")
    context.callback(child.stop)
    await_true(lambda: resp.answers(port, "PING"), "nutcracker answers", START_SECONDS, child)
    return Front("nutcracker", port, cluster, child)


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
