"""Collects results and timings from all threads, and prints them."""

from __future__ import annotations

import threading
import time
from collections import Counter

from modules import LOGS

SLOWEST = 20


class Report:
    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._began = time.monotonic()
        self._timings: list[tuple[float, str]] = []
        self._counts: Counter[str] = Counter()
        self._remarks: list[str] = []

    def say(self, text: str) -> None:
        with self._lock:
            print(text, flush=True)

    def timed(self, name: str, began: float, status: str | None = None) -> None:
        """Records the time of a step that ends now. With a status, it also shows progress."""
        now = time.monotonic()
        self._timings.append((now - began, name))
        if status:
            self.say(f"{now - self._began:5.0f} s  {status:<6} {name} ({now - began:.1f} s)")

    def count(self, outcome: str, name: str, reason: str) -> None:
        """The outcome is passed, failed or skipped."""
        with self._lock:
            self._counts[outcome] += 1
            if outcome != "passed":
                self._remarks.append(f"{outcome.upper()} {name}: {reason}")

    def has_failures(self) -> bool:
        return self._counts["failed"] > 0

    def finish(self) -> int:
        """Prints the summary and returns the exit code."""
        rows = [f"{seconds:7.1f} s  {name}" for seconds, name in sorted(self._timings)[::-1]]
        (LOGS / "timings.txt").write_text("".join(row + "\n" for row in rows))
        print("\nThe slowest classes and build phases:", *rows[:SLOWEST], sep="\n")
        print("", *sorted(self._remarks, reverse=True), sep="\n")
        print(f"Finished in {time.monotonic() - self._began:.0f} s; logs and timings are in {LOGS}")
        print(", ".join(f"{self._counts[each]} {each}" for each in ("passed", "failed", "skipped")))
        return 1 if self.has_failures() else 0
