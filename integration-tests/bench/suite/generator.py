"""The process of the load generator, which serves every row of a run."""

import atexit
import functools
import json
import select
import subprocess
from typing import Any

from .processes import BenchError
from .servers import ROOT, java

TARGET = ROOT / "integration-tests" / "target"
RUN_SECONDS = 3_600
JVM_FLAGS = (
    *("-Xms256m", "-Xmx256m", "-XX:MaxDirectMemorySize=1g", "-XX:+UseSerialGC"),
    # As for the servers: AES-GCM uses the CPU's instructions only in optimized code.
    "-XX:CompileCommand=quiet",
    "-XX:CompileCommand=CompileThresholdScaling,com.sun.crypto.provider.*::*,0.005",
)


class Generator:
    """Speaks the protocol of `io.engramdb.load.LoadService`, one load at a time."""

    def __init__(self) -> None:
        command = [java(), *JVM_FLAGS, "-cp", f"{TARGET}/classes:{TARGET}/lib/*"]
        self._process = subprocess.Popen(
            [*command, "io.engramdb.load.LoadMain", "--serve"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            encoding="utf-8",
            start_new_session=True,
        )
        self.pid = self._process.pid

    def connect(self, arguments: list[str]) -> None:
        self._ask("\t".join(arguments))

    def run(self) -> dict[str, Any]:
        """Sends the load on the connections that are open, and returns its result."""
        result: dict[str, Any] = json.loads(self._ask("run"))
        return result

    def stop(self) -> None:
        self._process.kill()
        self._process.wait()

    def _ask(self, line: str) -> str:
        assert self._process.stdin is not None and self._process.stdout is not None
        print(line, file=self._process.stdin, flush=True)
        answered = select.select([self._process.stdout], [], [], RUN_SECONDS)[0]
        answer: str = self._process.stdout.readline().strip() if answered else ""
        if not answer:
            self.stop()
            generator.cache_clear()
            raise BenchError("the load generator has ended or hangs")
        if answer.startswith("error: "):
            raise BenchError(f"load generator: {answer.removeprefix('error: ')}")
        return answer


@functools.cache
def generator() -> Generator:
    started = Generator()
    atexit.register(started.stop)
    return started
