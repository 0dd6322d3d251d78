"""Pipelined SET while one client reads every change, against the same server without it."""

import socket
import time
from concurrent.futures import ThreadPoolExecutor
from threading import Event

from ..clients import Load, Sample
from ..context import Context
from ..lines import Line, Target
from ..processes import BenchError
from ..resp import ANSWER_SECONDS, Resp
from ..rounds import Side
from ..servers import EngramNode, EngramZones, Server
from ..sizes import HEAP
from .workloads import SET_PIPELINED

END_OF_REPLY = b"+PONG\r\n"
BUFFER_BYTES = 16 << 20


def follow(port: int, cursor: str, load_ended: Event) -> int:
    """Reads until no change is left after the load, and counts the events without parsing them."""
    buffer = memoryview(bytearray(BUFFER_BYTES))
    events = 0
    with socket.create_connection(("127.0.0.1", port), ANSWER_SECONDS) as connection:
        while True:
            last_round = load_ended.is_set()
            block = "" if last_round else " BLOCK 20"
            connection.sendall(f"CHANGES READ {cursor}{block}\r\nPING\r\n".encode())
            size = 0
            while buffer[max(0, size - len(END_OF_REPLY)) : size] != END_OF_REPLY:
                received = connection.recv_into(buffer[size:])
                if received == 0:
                    raise BenchError("the reader's connection was closed")
                size += received
            lines = bytes(buffer[: min(size, 1024)]).split(b"\r\n")
            if lines[0] != b"*2":
                raise BenchError(f"CHANGES READ: {lines[0]!r}")
            cursor, count = lines[2].decode(), int(lines[3][1:])
            events += count
            if last_round and count == 0:
                return events


class FollowedLoad(Load):
    """The same load with a reader beside it."""

    def run(self, server: Server, seconds: float) -> Sample:
        with Resp(server.port) as client:
            cursor = str(client.ask("CHANGES", "START", "NOW"))
        load_ended = Event()
        with ThreadPoolExecutor(1) as pool:
            reader = pool.submit(follow, server.port, cursor, load_ended)
            try:
                sample = super().run(server, seconds)
            finally:
                load_ended.set()
            ended = time.monotonic()
            events = reader.result()
        if events < sample.details["total"]:
            raise BenchError(f"the reader got only {events} of {sample.details['total']} writes")
        sample.details["lag_ms"] = 1e3 * (time.monotonic() - ended)
        return sample


def with_reader(context: Context, server: Server, label: str) -> list[Line]:
    followed = Side(server, SET_PIPELINED.as_a(FollowedLoad))
    rounds = context.measure([followed, Side(server, SET_PIPELINED, "no reader")])
    rounds.work = f"SET, {label}"
    lag = rounds.against(
        work=f"the reader's lag at the end, {label}",
        unit="ms",
        figure=lambda sample: float(sample.details["lag_ms"]),
    )
    return [*rounds.lines("no reader", target=Target(0.8)), lag]


def one_node(context: Context) -> list[Line]:
    server = context.run_server(lambda: EngramNode("engram", context.disk() / "engram", HEAP))
    return with_reader(context, server, "one node")


def three_zones(context: Context) -> list[Line]:
    flags = ("--cluster-enabled", "no", "--heap", "1g")
    server = context.run_server(lambda: EngramZones(context.disk() / "engram", *flags))
    return with_reader(context, server, "three zones")
