"""`engram import` with SCAN against PSYNC: its rate, the writers' stop, and its memory."""

import json
import os
import re
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

from .. import resp
from ..context import Context
from ..lines import Line, Target, compare
from ..processes import BenchError
from ..servers import EngramNode, Redis, launcher
from ..sizes import HEAP, VALUE_BYTES

KB_PER_MB = 1000
COPIED = re.compile(r"(?:scan is complete|snapshot is in the target): .*, (\d+) keys/s")


@dataclass(frozen=True)
class Run:
    keys_per_second: float
    stop_seconds: float
    peak_megabytes: float


def _source(context: Context, keys: int) -> Redis:
    flags = ["--enable-debug-command", "yes", "--notify-keyspace-events", "AE"]
    flags += ["--repl-diskless-sync-delay", "0"]
    source = context.run_server(lambda: Redis("redis", context.disk() / "redis", *flags))
    with resp.Resp(source.port) as client:
        client.ask("DEBUG", "POPULATE", str(keys), "key", str(VALUE_BYTES))
    return source


def _import(directory: Path, source: Redis, method: str, end: str = "--cut-over") -> Run:
    """Imports into a new node."""
    target = EngramNode("engram", directory, HEAP)
    command = [launcher(), "import", f"redis://127.0.0.1:{source.port}", end]
    command += ["--to", f"127.0.0.1:{target.port}", "--method", method, "-o", "json"]
    result, progress = directory / "result", directory / "progress"
    try:
        with resp.Resp(target.port) as client:
            client.ask("FLUSHALL")
        with result.open("w") as out, progress.open("w") as err:
            environment = {**os.environ, "ENGRAM_BUILD": "no"}
            process = subprocess.Popen(command, stdout=out, stderr=err, env=environment)
            try:
                # Only this call reports the peak memory of one child.
                _, status, usage = os.wait4(process.pid, 0)
            except BaseException:
                process.kill()
                raise
        copied = COPIED.search(progress.read_text())
        if status != 0 or copied is None:
            raise BenchError(f"engram import: {progress.read_text()[-300:].strip()}")
        with resp.Resp(source.port) as client:
            client.ask("CLIENT", "UNPAUSE")
        stop_ms = json.loads(result.read_text())["writersStoppedMs"]
        return Run(float(copied[1]), stop_ms / 1000, usage.ru_maxrss / KB_PER_MB)
    finally:
        target.stop()
        shutil.rmtree(directory)


def imports(context: Context) -> list[Line]:
    keys, directory = context.sizes.keys, context.disk() / "engram"
    source = _source(context, keys)
    methods = ["scan", "psync"]
    scans, syncs = context.interleave(methods, lambda method: _import(directory, source, method))
    rates = [[run.keys_per_second for run in runs] for runs in (scans, syncs)]
    stops = [[run.stop_seconds for run in runs] for runs in (scans, syncs)]
    copy, stop = f"copy of {keys:,} keys", "the writers' stop in a cut-over"
    return [
        compare(context.row, copy, "keys/s", rates[0], "psync", rates[1], Target(0.5)),
        compare(context.row, stop, "s", stops[0], "psync", stops[1]),
    ]


def import_memory(context: Context) -> list[Line]:
    few, many = context.sizes.keys, context.sizes.most_keys
    directory = context.disk() / "engram"
    small, large = (
        _import(directory, _source(context, keys), "scan", "--once") for keys in (few, many)
    )
    context.say(f"{many:,} keys: {large}")
    work = f"peak memory of the importer with {many:,} keys"
    ours, theirs = [large.peak_megabytes], [small.peak_megabytes]
    return [compare(context.row, work, "MB", ours, f"{few:,}", theirs, Target(2, at_least=False))]
