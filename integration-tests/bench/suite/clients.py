"""Loads, and what one measurement of a load yields."""

import itertools
import re
from dataclasses import dataclass, field, fields
from typing import Any

from .generator import generator
from .processes import BenchError
from .servers import Server
from .sizes import CONNECTIONS, KEYS, VALUE_BYTES
from .usage import Meter

FILL_CONNECTIONS, FILL_PIPELINE = 8, 200
# Sent but not counted, until the pipelines are full and the connections out of step.
LEAD_IN_SECONDS = 0.05
# Each run has its own sequence of keys, or it would find the previous run's in the caches.
SEEDS = itertools.count(1)


@dataclass
class Sample:
    """One measurement of one server."""

    rate: float
    p50_ms: float
    p99_ms: float
    # Of all processes of the server, and of the client.
    server_us_per_op: float
    client_us_per_op: float
    # See Usage for these two.
    other_load: float
    profile: dict[str, float] = field(default_factory=dict)
    # The load generator's result, and what a row adds to it.
    details: dict[str, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class Load:
    """Work for the load generator: `requests` are 'PERCENT COMMAND …', see LoadOptions."""

    requests: tuple[str, ...]
    keys: int
    connections: int = CONNECTIONS
    pipeline: int = 1
    # Whether the server logs the requests. It is then measured beside its floor.
    writes: bool = False
    etcd: bool = False
    # Not 0: open loop.
    rate: int = 0
    data_bytes: int = VALUE_BYTES
    # The server's, for TLS.
    certificate: str = ""
    # A file of prepared commands that replaces the requests.
    recording: str = ""
    # By default that of the first command.
    name: str = ""

    def label(self) -> str:
        name = self.name or self.requests[0].split()[1]
        size = "" if self.data_bytes < 1 << 10 else f" of {self.data_bytes >> 10} KiB"
        tls = " over TLS" if self.certificate else ""
        return f"{name}{size}{tls} c{self.connections} P{self.pipeline}"

    def as_a(self, kind: type["Load"]) -> "Load":
        """The same requests, with or without what a subclass does beside them."""
        return kind(**{each.name: getattr(self, each.name) for each in fields(Load)})

    def for_warm_up(self) -> "Load":
        return self

    def run(self, server: Server, seconds: float) -> Sample:
        return self._generate(server, "--seconds", str(seconds), "--warm-up", str(LEAD_IN_SECONDS))

    def fill(self, server: Server, count: int) -> Sample:
        """Sends so many requests, once each."""
        return self._generate(server, "--requests", str(count))

    def _arguments(self) -> list[str]:
        arguments = ["--connections", str(self.connections), "--pipeline", str(self.pipeline)]
        arguments += ["--keys", str(self.keys), "--data", str(self.data_bytes)]
        arguments += ["--rate", str(self.rate), "--seed", str(next(SEEDS))]
        if self.etcd:
            # Its requests are independent streams: an answer makes room for the next one at once.
            arguments += ["--etcd", "--sliding"]
        if self.certificate:
            arguments += ["--tls", self.certificate]
        if self.recording:
            arguments += ["--recording", self.recording]
        for request in self.requests:
            arguments += ["--request", request]
        return arguments

    def _generate(self, server: Server, *length: str) -> Sample:
        client = generator()
        client.connect(["--port", str(server.port), *self._arguments(), *length])
        try:
            meter = Meter(server.pids(), (client.pid, *server.helper_pids()))
        except OSError:
            # The generator waits for its start, and would mistake the next load for it.
            client.run()
            raise
        result = client.run()
        usage = meter.usage()
        if result["failures"]:
            raise BenchError(
                f"{server.name} refused {result['failures']}: {result['first_failure']}"
            )
        if result["unanswered"] or not result["total"]:
            raise BenchError(f"{server.name} left {result['unanswered']} requests unanswered")
        first = next(iter(result["kinds"].values()))
        return Sample(
            rate=result["rate"],
            p50_ms=first["p50"],
            p99_ms=first["p99"],
            server_us_per_op=1e6 * usage.server_seconds / result["total"],
            client_us_per_op=1e6 * usage.client_seconds / result["total"],
            other_load=usage.other_load,
            profile=usage.profile,
            details=result,
        )


SET = Load(("100 SET {key} {data}",), KEYS, writes=True)
GET = Load(("100 GET {key}",), KEYS)


def command(name: str, pipeline: int, keys: int, *words: str, writes: bool = False) -> Load:
    """A load of one command, whose words may contain blanks."""
    request = " ".join(re.sub(r"\s", "{space}", word) for word in words)
    return Load((f"100 {request}",), keys, pipeline=pipeline, writes=writes, name=name)


def fill(server: Server, request: str, count: int, data_bytes: int = VALUE_BYTES) -> None:
    """Sends a request for each {seq} below `count`."""
    load = Load((f"100 {request}",), 1, FILL_CONNECTIONS, FILL_PIPELINE, data_bytes=data_bytes)
    load.fill(server, count)


def fill_strings(server: Server, count: int, data_bytes: int = VALUE_BYTES) -> None:
    """Sets key:000000000000 and so on: what {key} names."""
    fill(server, "SET key:{seq} {data}", count, data_bytes)
