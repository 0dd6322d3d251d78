"""A load of many different requests, for searches. redis-benchmark can only repeat one."""

import select
import socket
import time
from collections.abc import Iterable
from dataclasses import dataclass
from typing import BinaryIO

from .clients import Sample
from .processes import BenchError, machine_busy_seconds
from .resp import ANSWER_SECONDS
from .servers import Server

Reply = bytes | int | None | list["Reply"]

WRITE_PIPELINE = 100


def request(*words: bytes | str | int) -> bytes:
    encoded = [word if isinstance(word, bytes) else str(word).encode() for word in words]
    return b"*%d\r\n" % len(encoded) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in encoded)


def _connect(server: Server) -> socket.socket:
    connection = socket.create_connection(("127.0.0.1", server.port), ANSWER_SECONDS)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return connection


def _read(stream: BinaryIO) -> tuple[Reply, int]:
    """One RESP2 reply and its length."""
    line = stream.readline()
    kind, text = line[:1], line[1:-2]
    if kind == b"+":
        return text, len(line)
    if kind not in (b":", b"$", b"*"):
        raise BenchError(f"the server answered {line!r}")
    number = int(text)
    if kind == b":":
        return number, len(line)
    if number < 0:
        return None, len(line)
    if kind == b"$":
        return stream.read(number + 2)[:-2], len(line) + number + 2
    elements = [_read(stream) for _ in range(number)]
    return [reply for reply, _ in elements], len(line) + sum(size for _, size in elements)


def _exchange(server: Server, requests: list[bytes]) -> list[tuple[Reply, int]]:
    replies = []
    with _connect(server) as connection, connection.makefile("rb") as stream:
        for start in range(0, len(requests), WRITE_PIPELINE):
            batch = requests[start : start + WRITE_PIPELINE]
            connection.sendall(b"".join(batch))
            replies += [_read(stream) for _ in batch]
    return replies


def ask_all(server: Server, requests: Iterable[bytes]) -> list[Reply]:
    """Sends the requests in pipelines. An error reply ends the row."""
    return [reply for reply, _ in _exchange(server, list(requests))]


@dataclass
class _Client:
    connection: socket.socket
    sent_at: float = 0.0
    missing_bytes: int = 0


class RecordedLoad:
    """Sends read requests in turn, one at a time on each connection.

    It asks each once beforehand, and then only counts the bytes of a reply. That keeps the client
    cheap, and a reply of another length fails the measurement.
    """

    def __init__(self, name: str, server: Server, requests: list[bytes], connections: int) -> None:
        self._name = name
        self._connections = connections
        sizes = [size for _, size in _exchange(server, requests)]
        self._exchanges = list(zip(requests, sizes, strict=True))

    def label(self) -> str:
        return f"{self._name} c{self._connections}"

    def run(self, server: Server, seconds: float, _rate: float) -> Sample:
        clients = [_Client(_connect(server)) for _ in range(self._connections)]
        served, own, busy = server.cpu_seconds(), time.process_time(), machine_busy_seconds()
        began = time.monotonic()
        try:
            latencies = sorted(self._loop(clients, began + seconds))
        finally:
            for client in clients:
                client.connection.close()
        elapsed, count = time.monotonic() - began, len(latencies)
        served, own = server.cpu_seconds() - served, time.process_time() - own
        return Sample(
            rate=count / elapsed,
            p50_ms=1e3 * latencies[count // 2],
            p99_ms=1e3 * latencies[count * 99 // 100],
            server_us_per_op=1e6 * served / count,
            client_us_per_op=1e6 * own / count,
            other_load=max(0.0, (machine_busy_seconds() - busy - served - own) / elapsed),
        )

    def _loop(self, clients: list[_Client], end: float) -> list[float]:
        latencies: list[float] = []
        waiting = {client.connection.fileno(): client for client in clients}
        poll = select.poll()
        for number, client in enumerate(clients):
            client.connection.setblocking(True)
            poll.register(client.connection, select.POLLIN)
            self._send(client, number, time.monotonic())
        while waiting:
            ready = poll.poll(1e3 * ANSWER_SECONDS)
            if not ready:
                raise BenchError(f"{self._name}: a reply is shorter than it was, or missing")
            for descriptor, _ in ready:
                client = waiting[descriptor]
                data = client.connection.recv(1 << 16)
                client.missing_bytes -= len(data)
                if not data or client.missing_bytes < 0:
                    raise BenchError(f"{self._name}: the reply has changed to {data[:200]!r}")
                if client.missing_bytes == 0:
                    now = time.monotonic()
                    latencies.append(now - client.sent_at)
                    if now < end:
                        self._send(client, len(clients) + len(latencies), now)
                    else:
                        poll.unregister(waiting.pop(descriptor).connection)
        return latencies

    def _send(self, client: _Client, number: int, now: float) -> None:
        data, client.missing_bytes = self._exchanges[number % len(self._exchanges)]
        client.sent_at = now
        client.connection.sendall(data)
