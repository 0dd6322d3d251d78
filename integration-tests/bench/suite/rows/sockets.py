"""The CPU time that an I/O thread takes off the thread that executes commands."""

from dataclasses import dataclass

from ..clients import RedisBenchmark, Sample, fill_strings
from ..context import Context, Side
from ..lines import Line, Target, compare
from ..processes import free_ports
from ..servers import EngramNode, Front, Lone, Redis, Server
from ..sizes import HEAP
from .workloads import KEYS, tls_flags

NO_PERSISTENCE = ("--appendonly", "no")


class Port(Front):
    """A plain or TLS port of one process."""

    def __init__(self, process: Lone, port: int) -> None:
        super().__init__(process.name, port, process.pids(), process.compiles)
        self.process = process


@dataclass(frozen=True)
class ThreadBenchmark(RedisBenchmark):
    """Also measures the thread that executes the commands."""

    def run(self, server: Server, seconds: float, rate: float) -> Sample:
        assert isinstance(server, Port)
        before_ns = server.process.executing_ns()
        sample = super().run(server, seconds, rate)
        spent_us = (server.process.executing_ns() - before_ns) / 1e3
        sample.details["thread_us"] = spent_us / self.requests(seconds, rate)
        return sample


def io_threads(context: Context) -> list[Line]:
    directory = context.disk()
    files = tls_flags(directory)

    def start(name: str, threads: int) -> tuple[Port, Port]:
        tls_port = free_ports(1)
        flags = (*files, "--tls-port", str(tls_port), "--io-threads", str(threads))
        home = directory / name.replace(" ", "-")
        process: Lone = context.run_server(
            lambda: Redis(name, home, *NO_PERSISTENCE, *flags, program="valkey-server")
            if name == "valkey"
            else EngramNode(name, home, HEAP, flags=flags)
        )
        fill_strings(process, KEYS)
        return Port(process, process.port), Port(process, tls_port)

    servers = [start("engram", 2), start("io-threads 1", 1), start("valkey", 2)]
    lines = []
    for tls, ports in zip((False, True), zip(*servers, strict=True), strict=True):
        load = ThreadBenchmark("get", 1, KEYS, tls=tls)
        ours, *others = (
            [sample.details["thread_us"] for sample in samples]
            for samples in context.samples([Side(port, load) for port in ports])
        )
        work = f"command thread's CPU per {load.label()}, io-threads 2"
        for port, theirs, limit in zip(ports[1:], others, (0.4, 1.0), strict=True):
            target = Target(limit, at_least=False)
            lines.append(compare(context.row, work, "µs", ours, port.name, theirs, target))
    return lines
