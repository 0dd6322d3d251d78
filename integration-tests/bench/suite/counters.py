"""Many connections that each increment a counter of their own, and check every reply."""

import itertools
import resource
import select
import socket
from dataclasses import dataclass

from .processes import BenchError

REPLY_SECONDS = 60.0
KEY_NUMBERS = itertools.count()


@dataclass
class Counter:
    connection: socket.socket
    request: bytes
    sent: int = 0
    received: bytes = b""


class Counters:
    """Each has at most one request in flight. An error, a wrong number or a close fails the row."""

    def __init__(self) -> None:
        _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
        self._all: dict[int, Counter] = {}
        self._idle: list[Counter] = []
        self._poll = select.epoll()

    def connect(self, port: int) -> None:
        connection = socket.create_connection(("127.0.0.1", port), REPLY_SECONDS)
        connection.settimeout(None)
        key = b"counter:%d" % next(KEY_NUMBERS)
        counter = Counter(connection, b"*2\r\n$4\r\nINCR\r\n$%d\r\n%s\r\n" % (len(key), key))
        self._all[connection.fileno()] = counter
        self._idle.append(counter)
        self._poll.register(connection, select.EPOLLIN)

    def send(self) -> None:
        """Sends an increment on each connection that has none in flight."""
        for counter in self._idle:
            counter.connection.sendall(counter.request)
            counter.sent += 1
        self._idle.clear()

    def receive(self, seconds: float) -> bool:
        """Checks the replies that have arrived. Returns False if none comes within that time."""
        events = self._poll.poll(seconds)
        for descriptor, _ in events:
            counter = self._all[descriptor]
            data = counter.connection.recv(512)
            if not data:
                raise BenchError("the endpoint has closed a connection")
            counter.received += data
            if counter.received.endswith(b"\r\n"):
                if counter.received != b":%d\r\n" % counter.sent:
                    raise BenchError(f"increment {counter.sent} returned {counter.received!r}")
                counter.received = b""
                self._idle.append(counter)
        return bool(events)

    def await_all(self) -> None:
        while len(self._idle) < len(self._all):
            if not self.receive(REPLY_SECONDS):
                raise BenchError(f"{len(self._all) - len(self._idle)} increments have no reply")

    def increment_all(self) -> None:
        self.send()
        self.await_all()

    def close(self) -> None:
        self._poll.close()
        for counter in self._all.values():
            counter.connection.close()
