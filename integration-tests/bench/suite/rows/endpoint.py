"""The endpoint and twemproxy, each against the direct port of the same primary."""

from .. import resp
from ..clients import RedisBenchmark
from ..context import Context, Side
from ..lines import Line, Target
from ..processes import Child, await_true, free_ports
from ..servers import START_SECONDS, EngramZones, Front, Server
from ..sizes import NODES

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
    return Front("nutcracker", port, [child.pid, *cluster.pids()], compiles=False)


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
        (Front("same process", local, cluster.pids(), compiles=True), Target(0.9)),
        (Front("one hop", remote, cluster.pids(), compiles=True), Target(0.5)),
        (nutcracker(context, cluster), None),
    ]
    lines = []
    for test in ("set", "get"):
        load = RedisBenchmark(test, PIPELINE, context.sizes.keys)
        sides = [Side(cluster, load), *(Side(front, load) for front, _ in fronts)]
        direct, *others = context.samples(sides)
        for (front, target), samples in zip(fronts, others, strict=True):
            work = f"{load.label()}, {front.name}"
            lines.append(context.compare_rates(work, samples, "direct", direct, target))
    return lines
