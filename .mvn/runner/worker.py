"""A test JVM. TestWorker.java is the other end of its two pipes."""

from __future__ import annotations

import itertools
import json
import os
import signal
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import suppress
from functools import cache

import processes
from modules import LOGS, ROOT, Module
from selection import Tier

# A JVM is stuck if it neither ends a test nor exits for this long. Tests of the long tier and of
# chosen sizes have no limit.
SILENCE_LIMIT_SECONDS = 900
# The Kafka tests download these versions.
VERSIONS = ["kafka.version", "slf4j.version", "dependency.plugin.version"]

_numbers = itertools.count(1)


class WorkerError(Exception):
    """The JVM has ended before its answer."""


@cache
def java() -> str:
    return subprocess.check_output([".mvn/java25"], text=True).strip()


def jvm_options(module: Module, tier: Tier) -> list[str]:
    is_short = tier.name == "unit" or (tier.name == "cluster" and module.uses_launcher)
    return [
        "-ea",
        *module.setting("test.jvm.flags").split(),
        *module.setting("test.jit.flags").split(),
        *(module.setting("test.short.flags").split() if is_short else []),
        *(f"-D{name}={module.setting(name)}" for name in VERSIONS),
        f"-Dengram.root={ROOT}",
        f"-Dengram.target={module.target}",
        f"-Dengram.tier={tier.name}",
    ]


class Worker:
    def __init__(self, module: Module, tier: Tier, properties: list[str]) -> None:
        self._limited = tier.name != "long" and not properties
        self._log = LOGS / f"jvm-{next(_numbers)}-{module.path.name}.log"
        their_requests, requests = os.pipe()
        events, their_events = os.pipe()
        # In a file, because the JDK cannot read a process's command line beyond 4 KiB.
        class_path = (ROOT / self._log).with_suffix(".args")
        class_path.write_text(f"-cp {json.dumps(module.class_path(), ensure_ascii=False)}\n")
        command = [java(), *jvm_options(module, tier), *properties, f"@{class_path}"]
        command += ["io.engramdb.testing.TestWorker"]
        command += [f"/dev/fd/{their_requests}", f"/dev/fd/{their_events}", tier.tags]
        with self._log.open("a") as log:
            self._process = processes.start(
                command, cwd=module.path, stdout=log, pass_fds=(their_requests, their_events)
            )
        os.close(their_requests)
        os.close(their_events)
        self._requests = os.fdopen(requests, "w", encoding="utf-8")
        self._events = os.fdopen(events, encoding="utf-8")

    def request(self, *fields: str) -> Iterator[list[str]]:
        """Sends a request and yields its events."""
        with suppress(BrokenPipeError):
            print(*fields, sep="\t", file=self._requests, flush=True)
        while (line := self._next_event()) != "done\n":
            if not line:
                raise WorkerError(f"its JVM has ended with exit code {self.close()}")
            yield line.removesuffix("\n").split("\t")

    def _next_event(self) -> str:
        limit = threading.Timer(SILENCE_LIMIT_SECONDS, self._abandon)
        limit.daemon = True
        if self._limited:
            limit.start()
        try:
            return self._events.readline()
        finally:
            limit.cancel()

    def take_output(self) -> str:
        """Returns what the JVM has printed since the last call."""
        output = self._log.read_text(errors="replace")
        os.truncate(self._log, 0)
        return output

    def close(self) -> int:
        """Lets the JVM stop its shared clusters, and returns its exit code."""
        with suppress(BrokenPipeError):
            self._requests.close()
        with suppress(subprocess.TimeoutExpired):
            self._process.wait(SILENCE_LIMIT_SECONDS)
        self._events.close()
        return processes.stop(self._process)

    def _abandon(self) -> None:
        with self._log.open("a") as log:
            print(f"engram: stuck for {SILENCE_LIMIT_SECONDS} s in these threads:", file=log)
        self._process.send_signal(signal.SIGQUIT)
        time.sleep(2)
        processes.stop(self._process)
