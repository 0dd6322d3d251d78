"""How the machine's CPU time divides during a measurement."""

import contextlib
import os
import time
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

from .processes import TICKS_PER_SECOND, cpu_seconds, machine_busy_seconds
from .threads import microseconds_by_role

KERNEL_THREADS_PARENT = 2
# The fields cutime and cstime of /proc/PID/stat, counted from the end of the process's name.
ENDED_CHILDREN_TICKS = slice(13, 15)


@dataclass(frozen=True)
class Usage:
    server_seconds: float
    client_seconds: float
    # In CPUs: other processes, idle servers included, and the time that a hypervisor has taken.
    other_load: float
    # Shares of the machine's CPU time: the server's threads by role, the client, and idle time.
    profile: dict[str, float]


class Meter:
    """Measures from its creation. The suite's own process counts as a client."""

    def __init__(self, server_pids: list[int], client_pids: tuple[int, ...] = ()) -> None:
        self._server = list(server_pids)
        self._clients = [os.getpid(), *client_pids]
        self._roles = microseconds_by_role(self._server)
        self._kernel = kernel_thread_ns()
        self._totals = self._read_totals()

    def add_new_server(self, pid: int) -> None:
        """Includes a process that was started after the meter."""
        self._server.append(pid)

    def usage(self) -> Usage:
        totals = zip(self._read_totals(), self._totals, strict=True)
        elapsed, busy, server, client = (now - before for now, before in totals)
        kernel = sum((kernel_thread_ns() - self._kernel).values()) / 1e9
        machine = elapsed * (os.cpu_count() or 1)
        roles = microseconds_by_role(self._server) - self._roles
        seconds = {role: spent / 1e6 for role, spent in roles.items()}
        seconds |= {"client": client, "kernel threads": kernel, "idle": max(0.0, machine - busy)}
        return Usage(
            server_seconds=server,
            client_seconds=client,
            other_load=max(0.0, busy - server - client - kernel) / elapsed,
            profile={name: spent / machine for name, spent in seconds.items()},
        )

    def _read_totals(self) -> tuple[float, float, float, float]:
        server, client = (sum(map(cpu_seconds, pids)) for pids in (self._server, self._clients))
        server += sum(map(children_seconds, self._server))
        return time.monotonic(), machine_busy_seconds(), server, client


def children(pid: int) -> list[int]:
    """The processes that a process's main thread has started, or none if Linux does not say."""
    try:
        return list(map(int, Path(f"/proc/{pid}/task/{pid}/children").read_text().split()))
    except OSError:
        return []


def children_seconds(pid: int) -> float:
    """CPU time of a process's running and ended children. Redis forks one to rewrite its log."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    seconds = sum(map(int, fields[ENDED_CHILDREN_TICKS])) / TICKS_PER_SECOND
    for child in children(pid):
        with contextlib.suppress(OSError):
            seconds += cpu_seconds(child)
    return seconds


def kernel_thread_ns() -> Counter[int]:
    """CPU time by thread. They write the servers' files, so they do not count as a disturbance.

    A container does not see them.
    """
    spent: Counter[int] = Counter()
    with contextlib.suppress(OSError):
        if Path(f"/proc/{KERNEL_THREADS_PARENT}/comm").read_text().strip() == "kthreadd":
            for pid in children(KERNEL_THREADS_PARENT):
                with contextlib.suppress(OSError):
                    spent[pid] = int(Path(f"/proc/{pid}/schedstat").read_text().split()[0])
    return spent
