"""Processes that pass requests on to a running cluster."""

from . import resp
from .context import Context
from .processes import Child, await_true, free_ports
from .servers import START_SECONDS, EngramZones, Front, Server, launcher


def nutcracker(context: Context, cluster: Server) -> Front:
    directory = context.disk()
    port = free_ports(2)
    file = directory / "nutcracker.yml"
    file.write_text(
        f"pool:\n  listen: 127.0.0.1:{port}\n  redis: true\n"
        f"  servers:\n    - 127.0.0.1:{cluster.port}:1\n"
    )
    command = ["nutcracker", "-c", str(file), "-a", "127.0.0.1", "-s", str(port + 1)]
    return _start(context, "nutcracker", command, port, cluster)


def engram_endpoint(context: Context, cluster: EngramZones) -> Front:
    port = free_ports(1)
    nodes = ",".join(f"127.0.0.1:{each}" for each in cluster.ports())
    command = [launcher(), "endpoint", "--cluster", nodes, "--port", str(port)]
    return _start(context, "engram endpoint", command, port, cluster, ENGRAM_HEAP="auto")


def _start(
    context: Context, name: str, command: list[str], port: int, cluster: Server, **variables: str
) -> Front:
    child = Child(name, command, context.disk() / "output", {"ENGRAM_BUILD": "no", **variables})
    context.callback(child.stop)
    await_true(lambda: resp.answers(port, "PING"), f"{name} answers", START_SECONDS, child)
    return Front(name, port, cluster, child)
