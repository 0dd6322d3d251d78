"""A TCP relay on loopback that delays every byte, for kernels without netem.

usage: delay.py SECONDS LISTEN_PORT:TARGET_PORT ...
"""

import select
import socket
import sys
import time
from collections import deque

READ_BYTES = 1 << 20
LOOPBACK = "127.0.0.1"


class Relay:
    """Sends block, so the senders' own windows bound the queue."""

    def __init__(self, delay_seconds: float, routes: dict[int, int]) -> None:
        self._delay_seconds = delay_seconds
        self._targets = {socket.create_server((LOOPBACK, port)): to for port, to in routes.items()}
        self._peers: dict[socket.socket, socket.socket] = {}
        # Due time, destination and bytes; no bytes stand for the end of the connection.
        self._queue: deque[tuple[float, socket.socket, bytes]] = deque()

    def run(self) -> None:
        while True:
            wait = max(0.0, self._queue[0][0] - time.monotonic()) if self._queue else None
            for source in select.select([*self._targets, *self._peers], [], [], wait)[0]:
                if source in self._targets:
                    self._accept(source)
                else:
                    self._read(source)
            while self._queue and self._queue[0][0] <= time.monotonic():
                self._deliver(*self._queue.popleft()[1:])

    def _accept(self, listener: socket.socket) -> None:
        caller = listener.accept()[0]
        try:
            callee = socket.create_connection((LOOPBACK, self._targets[listener]))
        except OSError:
            caller.close()
            return
        for one, other in ((caller, callee), (callee, caller)):
            one.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self._peers[one] = other

    def _read(self, source: socket.socket) -> None:
        try:
            data = source.recv(READ_BYTES)
        except OSError:
            data = b""
        self._queue.append((time.monotonic() + self._delay_seconds, self._peers[source], data))
        if not data:
            del self._peers[source]
            source.close()

    def _deliver(self, destination: socket.socket, data: bytes) -> None:
        try:
            if data:
                destination.sendall(data)
                return
        except OSError:
            pass
        # The sender notices the end when it reads, which in turn ends the other direction.
        if destination in self._peers:
            self._queue.append((time.monotonic(), self._peers.pop(destination), b""))
        destination.close()


if __name__ == "__main__":
    pairs = (route.split(":") for route in sys.argv[2:])
    Relay(float(sys.argv[1]), {int(port): int(to) for port, to in pairs}).run()
