"""The programs that make load: redis-benchmark, and the load generator of this module."""

import json
import os
import resource
import subprocess
import time
from dataclasses import dataclass, field

from .processes import BenchError, machine_busy_seconds
from .servers import ROOT, Server, java
from .sizes import CONNECTIONS, VALUE_BYTES
from .threads import microseconds_by_role

RUN_SECONDS = 3_600
MIN_REQUESTS = 1_000
# Per connection: redis-benchmark measures whole milliseconds.
MIN_PIPELINES = 10
LOAD_HEAP_FLAGS = ["-Xms256m", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=4"]
FILL_CONNECTIONS, FILL_PIPELINE = 8, 200


@dataclass
class Sample:
    """One measurement of one server."""

    rate: float
    p50_ms: float
    p99_ms: float
    # Of all processes of the server, and of the client.
    server_us_per_op: float
    client_us_per_op: float
    # Processors' worth of load that was neither the server nor the client.
    other_load: float
    details: dict = field(default_factory=dict)
    # Shares of the machine's CPU time: the server's threads by role, the client, and idle time.
    profile: dict[str, float] = field(default_factory=dict)


@dataclass
class _Usage:
    """Processor time while a client program ran."""

    elapsed_s: float
    server_s: float
    client_s: float
    busy_s: float
    role_us: dict[str, int]

    def sample(self, operations: float, rate: float, p50_ms: float, p99_ms: float) -> Sample:
        other_s = self.busy_s - self.server_s - self.client_s
        machine_s = self.elapsed_s * (os.cpu_count() or 1)
        seconds = {role: us / 1e6 for role, us in self.role_us.items()}
        seconds |= {"client": self.client_s, "idle": max(0.0, machine_s - self.busy_s)}
        return Sample(
            profile={name: spent / machine_s for name, spent in seconds.items()},
            rate=rate,
            p50_ms=p50_ms,
            p99_ms=p99_ms,
            server_us_per_op=1e6 * self.server_s / operations,
            client_us_per_op=1e6 * self.client_s / operations,
            other_load=max(0.0, other_s / self.elapsed_s),
        )


def _children_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def _run(server: Server, command: list[str]) -> tuple[str, _Usage]:
    """Runs a client to its end; nothing else of ours ends meanwhile, so its time is the sum's."""
    roles = microseconds_by_role(server.pids())
    began, busy = time.monotonic(), machine_busy_seconds()
    served, used = server.cpu_seconds(), _children_seconds()
    done = subprocess.run(
        command, capture_output=True, text=True, timeout=RUN_SECONDS, start_new_session=True
    )
    if done.returncode != 0:
        problem = (done.stderr.strip() or done.stdout.strip())[-500:]
        raise BenchError(f"{os.path.basename(command[0])} on {server.name}: {problem}")
    usage = _Usage(
        elapsed_s=time.monotonic() - began,
        server_s=server.cpu_seconds() - served,
        client_s=_children_seconds() - used,
        busy_s=machine_busy_seconds() - busy,
        role_us=microseconds_by_role(server.pids()) - roles,
    )
    return done.stdout, usage


@dataclass(frozen=True)
class RedisBenchmark:
    """A load by redis-benchmark: `test` is the word after -t."""

    test: str
    pipeline: int
    keys: int
    connections: int = CONNECTIONS
    data_bytes: int = VALUE_BYTES
    tls: bool = False
    # If given, this command is sent, and `test` only names it.
    arguments: tuple[str, ...] = ()

    def label(self) -> str:
        name = self.test if self.arguments else self.test.upper()
        size = "" if self.data_bytes == VALUE_BYTES else f" of {self.data_bytes >> 10} KiB"
        return f"{name}{size}{' over TLS' if self.tls else ''} c{self.connections} P{self.pipeline}"

    def requests(self, seconds: float, rate: float) -> int:
        least = max(MIN_REQUESTS, MIN_PIPELINES * self.connections * self.pipeline)
        return max(least, int(rate * seconds))

    def run(self, server: Server, seconds: float, rate: float) -> Sample:
        """Sends as many requests as take so long at the rate that is known."""
        requests = self.requests(seconds, rate)
        command = ["redis-benchmark", "-p", str(server.port), "-c", str(self.connections)]
        command += ["-P", str(self.pipeline), "-r", str(self.keys), "-d", str(self.data_bytes)]
        command += ["-n", str(requests), "--csv", *(["--tls", "--insecure"] if self.tls else [])]
        command += self.arguments or ["-t", self.test]
        text, usage = _run(server, command)
        # The first column repeats the command without escaping it, so the row is read from its end.
        heads, _, values = text.strip().partition("\n")
        if not values:
            raise BenchError(f"redis-benchmark on {server.name}: {text}")
        columns = (line.strip('"').split('","')[::-1] for line in (heads, values))
        row = dict(zip(*columns))
        p50_ms, p99_ms = float(row["p50_latency_ms"]), float(row["p99_latency_ms"])
        return usage.sample(requests, float(row["rps"]), p50_ms, p99_ms)


@dataclass(frozen=True)
class Load:
    """A load by our own generator: `requests` are 'PERCENT COMMAND …', see LoadOptions."""

    requests: tuple[str, ...]
    keys: int
    connections: int = CONNECTIONS
    pipeline: int = 1
    etcd: bool = False
    # Not 0: open loop.
    rate: int = 0
    data_bytes: int = VALUE_BYTES
    # Sent but not counted, within the same run of the generator.
    warm_up_seconds: float = 0.5
    seed: int = 1
    jvm_flags: tuple[str, ...] = ()

    def label(self) -> str:
        return f"c{self.connections} P{self.pipeline}"

    def run(self, server: Server, seconds: float, rate: float = 0) -> Sample:
        """Runs for so long; the rate that may be known does not matter."""
        arguments = ["--seconds", str(seconds), "--warm-up", str(self.warm_up_seconds)]
        arguments += ["--rate", str(self.rate)]
        if self.etcd:
            # Its requests are independent streams: an answer makes room for the next one at once.
            arguments += ["--etcd", "--sliding"]
        return self._generate(server, arguments)

    def fill(self, server: Server, count: int) -> None:
        """Sends so many requests, once each."""
        self._generate(server, ["--requests", str(count)])

    def _generate(self, server: Server, arguments: list[str]) -> Sample:
        command = [java(), *LOAD_HEAP_FLAGS, *self.jvm_flags, "-cp", class_path()]
        command += ["io.engramdb.load.LoadMain", "--seed", str(self.seed)]
        command += ["--port", str(server.port), "--connections", str(self.connections)]
        command += ["--pipeline", str(self.pipeline), "--keys", str(self.keys)]
        command += ["--data", str(self.data_bytes), *arguments]
        for request in self.requests:
            command += ["--request", request]
        text, usage = _run(server, command)
        result = json.loads(text)
        if result["failures"]:
            raise BenchError(
                f"{server.name} refused {result['failures']}: {result['first_failure']}"
            )
        first = next(iter(result["kinds"].values()))
        # The processor's time is of the whole run, warm-up included.
        counted_s = result["seconds"] + (0 if "--requests" in arguments else self.warm_up_seconds)
        operations = max(1.0, result["rate"] * counted_s)
        sample = usage.sample(operations, result["rate"], first["p50"], first["p99"])
        sample.details = result
        return sample


def fill_strings(server: Server, count: int) -> None:
    """Sets key:000000000000 and so on: what both programs read."""
    requests = ("100 SET key:{seq} {data}",)
    Load(requests, 1, FILL_CONNECTIONS, FILL_PIPELINE).fill(server, count)


def class_path() -> str:
    target = ROOT / "integration-tests" / "target"
    return f"{target}/classes:{target}/lib/*"
