"""The floor of a server: as many processes of floor.c as the server has copies of its log."""

import contextlib
import subprocess
from pathlib import Path

from .processes import BenchError, free_ports
from .servers import Lone, Server
from .zones import start_relay

SOURCE = Path(__file__).resolve().parents[1] / "floor.c"


class _Member(Lone):
    name = "floor"

    def __init__(self, program: Path, followers: list[int]) -> None:
        self.port = free_ports(1)
        command = [str(word) for word in (program, program.parent, self.port, *followers)]
        self._start(command, program.with_name(f"{self.port}.out"), {})


class Floor(Server):
    name = "floor"

    def __init__(self, directory: Path, copies: int, round_trip_seconds: float) -> None:
        program = _compile(directory)
        self._pids: list[int] = []
        self._relays: list[int] = []
        with contextlib.ExitStack() as stack:

            def start(followers: list[int]) -> int:
                member = _Member(program, followers)
                stack.callback(member.stop)
                self._pids.insert(0, member.child.pid)
                return member.port

            followers = [start([]) for _ in range(copies - 1)]
            if round_trip_seconds:
                routes = dict(enumerate(followers, free_ports(len(followers))))
                relay = start_relay(directory, round_trip_seconds, routes)
                stack.callback(relay.stop)
                self._relays.append(relay.pid)
                followers = list(routes)
            self.port = start(followers)
            self._running = stack.pop_all()

    def pids(self) -> list[int]:
        return self._pids

    def helper_pids(self) -> list[int]:
        return self._relays

    def stop(self) -> None:
        self._running.close()


def _compile(directory: Path) -> Path:
    program = directory / "floor"
    done = subprocess.run(["cc", "-O2", "-o", program, SOURCE], capture_output=True, text=True)
    if done.returncode != 0:
        raise BenchError(f"cannot compile {SOURCE}: {done.stderr.strip()}")
    return program
