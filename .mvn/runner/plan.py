"""What a release knows about the classes from earlier runs, and what this run adds.

release_record.py writes the plan and reads the results. A test is named "TIER MODULE CLASS".
"""

from __future__ import annotations

import json
import os
import threading
import time
from pathlib import Path

STATISTICS = Path("/proc/stat")


class Plan:
    """Without a file, all classes run and nothing is recorded."""

    def __init__(self, file: Path | None = None) -> None:
        plan = json.loads(file.read_text()) if file else {}
        self.passed = set(plan.get("passed", []))
        self.side_by_side = set(plan.get("side_by_side", []))
        # The lowest rank runs first. A new class has rank 0.
        self.ranks: dict[str, float] = plan.get("ranks", {})
        self._results = file.with_suffix(".classes") if file else None
        self._lock = threading.Lock()

    def first_rank(self, prefix: str) -> float:
        remaining = self.ranks.keys() - self.passed
        return min((self.ranks[test] for test in remaining if test.startswith(prefix)), default=0)

    def record(self, test: str, passed: bool, seconds: float, cpu_seconds: float | None) -> None:
        result = {
            "test": test,
            "exit_code": int(not passed),
            "started_ms": round((time.time() - seconds) * 1000),
            "seconds": round(seconds, 1),
            "cpu_seconds": None if cpu_seconds is None else round(cpu_seconds, 1),
        }
        if self._results:
            with self._lock, self._results.open("a") as results:
                results.write(json.dumps(result) + "\n")


def busy_seconds() -> float:
    """Of the whole machine, because the servers of a test leave its process tree.

    Where the system does not tell, one CPU counts as busy.
    """
    if not STATISTICS.exists():
        return time.monotonic()
    user, nice, system, _, _, irq, softirq = map(int, STATISTICS.read_text().split()[1:8])
    return (user + nice + system + irq + softirq) / os.sysconf("SC_CLK_TCK")
