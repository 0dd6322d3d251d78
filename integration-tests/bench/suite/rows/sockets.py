"""The CPU time that an I/O thread takes off the thread that executes commands."""

import signal
from dataclasses import replace

from ..clients import GET, Load, Sample, fill_strings
from ..context import Context
from ..lines import Line, Target
from ..processes import free_ports
from ..rounds import Side
from ..servers import EngramNode, Front, Lone, Redis, Server
from ..sizes import HEAP, KEYS
from .workloads import CERTIFICATE, tls_flags

NO_PERSISTENCE = ("--appendonly", "no")


class ThreadLoad(Load):
    """Also measures the thread that executes the commands."""

    def run(self, server: Server, seconds: float) -> Sample:
        process = server.origin
        assert isinstance(process, Lone)
        before_ns = process.executing_ns()
        sample = super().run(server, seconds)
        spent_us = (process.executing_ns() - before_ns) / 1e3
        sample.details["thread_us"] = spent_us / sample.details["total"]
        return sample


class SuspendingLoad(ThreadLoad):
    """Suspends the server between loads, because Valkey's I/O thread spins after a load ends."""

    def run(self, server: Server, seconds: float) -> Sample:
        process = server.origin
        assert isinstance(process, Lone)
        resume(process)
        sample = super().run(server, seconds)
        process.child.process.send_signal(signal.SIGSTOP)
        return sample


def resume(process: Lone) -> None:
    process.child.process.send_signal(signal.SIGCONT)


def io_threads(context: Context) -> list[Line]:
    directory = context.disk()
    files = tls_flags(directory)

    def start(name: str, threads: int) -> tuple[Server, Server]:
        tls_port = free_ports(1)
        flags = (*files, "--tls-port", str(tls_port), "--io-threads", str(threads))
        home = directory / name.replace(" ", "-")
        process: Lone = context.run_server(
            lambda: Redis(name, home, *NO_PERSISTENCE, *flags, program="valkey-server")
            if name == "valkey"
            else EngramNode(name, home, HEAP, flags=flags)
        )
        # A suspended process would not handle the signal that stops it.
        context.callback(resume, process)
        fill_strings(process, KEYS)
        return process, Front(name, tls_port, process)

    servers = [start("engram", 2), start("io-threads 1", 1), start("valkey", 2)]
    lines = []
    certificates = ("", str(directory / CERTIFICATE))
    for certificate, ports in zip(certificates, zip(*servers, strict=True), strict=True):
        load = replace(GET, certificate=certificate)
        *engrams, valkey = ports
        sides = [Side(port, load.as_a(ThreadLoad)) for port in engrams]
        rounds = context.measure([*sides, Side(valkey, load.as_a(SuspendingLoad))])
        for port, limit in zip(ports[1:], (0.4, 1.0), strict=True):
            line = rounds.against(
                port.name,
                work=f"command thread's CPU per {load.label()}, io-threads 2",
                unit="µs",
                figure=lambda sample: float(sample.details["thread_us"]),
                target=Target(limit, at_least=False),
            )
            lines.append(line)
    return lines
