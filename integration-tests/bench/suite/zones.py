"""Three data nodes whose log connections pass through a delaying relay."""

import contextlib
import sys
from pathlib import Path

from . import resp
from .processes import Child, await_true, free_ports
from .servers import START_SECONDS, Server, launcher
from .sizes import NODES

RELAY = Path(__file__).with_name("delay.py")


class DistantZones(Server):
    """Each node has its own log address, and the relay's for the other two."""

    name = "engram"
    compiles = True

    def __init__(self, directory: Path, heap: str, round_trip_seconds: float) -> None:
        first = free_ports(3 * NODES)
        self._clients, self._logs, self._relayed = (
            range(first + NODES * kind, first + NODES * (kind + 1)) for kind in range(3)
        )
        routes = [f"{port}:{to}" for port, to in zip(self._relayed, self._logs, strict=True)]
        command = [sys.executable, "-I", str(RELAY), str(round_trip_seconds / 2), *routes]
        self._nodes: list[Child] = []
        with contextlib.ExitStack() as stack:
            stack.callback(Child("relay", command, directory / "relay.out").stop)
            for node in range(NODES):
                self._nodes.append(self._start(node, directory / f"n{node}", heap))
                stack.callback(self._nodes[-1].stop)
            await_true(self._find_primary, "a primary", START_SECONDS, self._nodes[0])
            self._running = stack.pop_all()

    def _start(self, node: int, home: Path, heap: str) -> Child:
        lines = [
            f"node-name n{node}",
            f"port {self._clients[node]}",
            "bind 127.0.0.1",
            "log-create yes",
            "cluster-enabled no",
            f"cluster-id {'c' * 40}",
            f"shard-id {'d' * 40}",
        ]
        for member in range(NODES):
            log = (self._logs if member == node else self._relayed)[member]
            lines.append(
                f"shard-member n{member} zone=z{member} log=127.0.0.1:{log}"
                f" client=127.0.0.1:{self._clients[member]} node-id={member + 1:040}"
            )
        (home / "data").mkdir(parents=True)
        (home / "engram.conf").write_text("\n".join(lines) + "\n")
        command = [launcher(), "node", str(home / "engram.conf"), "--dir", str(home / "data")]
        environment = {"ENGRAM_HEAP": heap, "ENGRAM_BUILD": "no"}
        return Child(f"n{node}", command, home / "output", environment)

    def _find_primary(self) -> bool:
        for port in self._clients:
            if resp.answers(port, "SET", "started", "yes"):
                self.port = port
                return True
        return False

    def pids(self) -> list[int]:
        return [node.pid for node in self._nodes]

    def stop(self) -> None:
        self._running.close()
