"""Requests that Python prepares, for searches: their replies, and loads that repeat them."""

import socket
import struct
from collections.abc import Iterable
from pathlib import Path
from typing import BinaryIO

from .clients import Load
from .processes import BenchError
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


def recorded_load(
    name: str, server: Server, requests: list[bytes], connections: int, directory: Path
) -> Load:
    """A load that sends read requests in turn.

    It asks each once beforehand. A reply of another length then fails the measurement.
    """
    file = directory / "recording"
    with file.open("wb") as out:
        for data, (_, reply_bytes) in zip(requests, _exchange(server, requests), strict=True):
            out.write(struct.pack(">ii", reply_bytes, len(data)) + data)
    return Load((), 1, connections, recording=str(file), name=name)
