"""Three data nodes whose log connections pass through a delaying relay."""

import contextlib
import sys
from pathlib import Path

from . import resp
from .processes import Child, await_true, free_ports
from .servers import START_SECONDS, Server, launcher, switch_off_compaction
from .sizes import NODES

RELAY = Path(__file__).with_name("delay.py")


def start_relay(directory: Path, round_trip_seconds: float, routes: dict[int, int]) -> Child:
    """Returns when the relay listens. `routes` maps its ports to their targets."""
    pairs = [f"{port}:{target}" for port, target in routes.items()]
    command = [sys.executable, "-I", str(RELAY), str(round_trip_seconds / 2), *pairs]
    relay = Child("relay", command, directory / "relay.out")
    try:
        await_true(lambda: all(map(resp.listens, routes)), "the relay", START_SECONDS, relay)
    except BaseException:
        relay.stop()
        raise
    return relay


class DistantZones(Server):
    """Each node has its own log address, and the relay's for the other two."""

    name = "engram"
    compiles = True
    copies = NODES

    def __init__(self, directory: Path, heap: str, round_trip_seconds: float) -> None:
        first = free_ports(3 * NODES)
        self._clients, self._logs, self._relayed = (
            range(first + NODES * kind, first + NODES * (kind + 1)) for kind in range(3)
        )
        self.round_trip_seconds = round_trip_seconds
        routes = dict(zip(self._relayed, self._logs, strict=True))
        self._nodes: list[Child] = []
        with contextlib.ExitStack() as stack:
            self._relay = start_relay(directory, round_trip_seconds, routes)
            stack.callback(self._relay.stop)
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

    def stop_compaction(self) -> None:
        switch_off_compaction(list(self._clients))

    def pids(self) -> list[int]:
        return [node.pid for node in self._nodes]

    def helper_pids(self) -> list[int]:
        return [self._relay.pid]

    def stop(self) -> None:
        self._running.close()
