"""What clients, pools and monitors send on a new connection, against Redis."""

import socket
import time
from contextlib import ExitStack
from statistics import median

from ..context import Context
from ..lines import Line, Target, compare
from ..processes import BenchError, free_ports
from ..proxies import engram_endpoint
from ..resp import ANSWER_SECONDS
from ..servers import EngramZones, Front, Redis, Server

SHARDS = 3
WARM_UP_ROUNDS = 4
LAST_REPLY = b"$4\r\ndone\r\n"

# How many connect at once, and the commands of each.
VISITS = [
    (1, ["HELLO 3", "CLIENT SETINFO LIB-NAME shop", "PING"]),
    (1, ["INFO"]),
    (100, ["INFO"]),
    (1, ["COMMAND"]),
    (1, ["DBSIZE"]),
    (1, ["CONFIG GET *", "INFO all", "LATENCY LATEST", "SLOWLOG LEN"]),
]


def connecting(context: Context) -> list[Line]:
    directory, first = context.disk(), free_ports(SHARDS)
    flags = ("--single-node", "--heap", "256m", "--endpoint-port", str(first))
    cluster = context.run_server(lambda: EngramZones(directory / "engram", *flags, shards=SHARDS))
    peer = context.run_server(lambda: Redis("redis", directory / "redis"))
    fronts = [
        (Front("client port", cluster.port, cluster), Target(3, at_least=False)),
        (Front("endpoint", first, cluster), Target(8, at_least=False)),
        (engram_endpoint(context, cluster), None),
    ]
    lines = []
    for clients, commands in VISITS:
        theirs, *ours = _rounds(context, [peer, *(each for each, _ in fronts)], clients, commands)
        for (front, target), rounds in zip(fronts, ours):
            work = f"{clients} × {'; '.join(commands)}, {front.name}"
            lines.append(compare(context.row, work, "ms", rounds, peer.name, theirs, target))
    return lines


def _rounds(
    context: Context, servers: list[Server], clients: int, commands: list[str]
) -> list[list[float]]:
    requests = "".join(f"{command}\r\n" for command in [*commands, "ECHO done"]).encode()

    def median_ms(server: Server) -> float:
        deadline = time.monotonic() + context.sizes.measure_seconds
        times = [_visit(server.port, clients, requests)]
        while time.monotonic() < deadline:
            times.append(_visit(server.port, clients, requests))
        return 1000 * median(times)

    for server in servers * WARM_UP_ROUNDS:
        median_ms(server)
    return context.interleave(servers, median_ms)


def _visit(port: int, clients: int, requests: bytes) -> float:
    """The seconds from the first connect to the last reply."""
    began = time.perf_counter()
    with ExitStack() as stack:
        links = [
            stack.enter_context(socket.create_connection(("127.0.0.1", port), ANSWER_SECONDS))
            for _ in range(clients)
        ]
        for link in links:
            link.sendall(requests)
        for link in links:
            replies = bytearray()
            while not replies.endswith(LAST_REPLY):
                more = link.recv(1 << 20)
                replies += more
                if not more or replies.startswith(b"-"):
                    raise BenchError(f"port {port} answered {bytes(replies[:200])!r}")
        return time.perf_counter() - began
