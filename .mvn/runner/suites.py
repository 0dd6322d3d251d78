"""Runs the classes of one module and tier, in as many JVMs as there are free CPUs."""

from __future__ import annotations

import re
import threading
import time
import traceback
from collections import deque
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import partial
from typing import TypeVar

import phases
from modules import LOGS, Module
from plan import Plan, busy_seconds
from report import Report
from selection import CLUSTER, UNIT, Tier, matches
from worker import Worker, WorkerError

T = TypeVar("T")
Job = Callable[[], object]
SHOWN_LINES = 60
# For the classes that a plan lets run side by side.
WAITING_JVMS = 3
FRAMEWORK_FRAME = re.compile(r"\tat (org\.junit|java\.base|io\.engramdb\.testing)")


def consume(queue: deque[T]) -> Iterator[T]:
    """Yields the items of a queue that other threads consume too."""
    while True:
        try:
            item = queue.popleft()
        except IndexError:
            return
        yield item


@dataclass(eq=False)
class Suite:
    module: Module
    tier: Tier
    patterns: list[str]
    properties: list[str]
    report: Report
    only_lists: bool
    # Blocks until the build has made what the tests need, and returns False if it has failed.
    is_built: Callable[[], bool] = lambda: True
    plan: Plan = field(default_factory=Plan)
    # Whether nothing else runs, so that the machine's CPU time is that of the current class.
    is_alone: bool = False
    may_skip: bool = True
    claimed: threading.Lock = field(default_factory=threading.Lock)
    methods: dict[str, list[str]] = field(default_factory=dict)
    waiting: deque[str] = field(default_factory=deque)
    postponed: list[str] = field(default_factory=list)
    discovered: threading.Event = field(default_factory=threading.Event)
    ended: threading.Event = field(default_factory=threading.Event)

    @property
    def starts_processes(self) -> bool:
        return self.module.uses_launcher and self.tier.name != UNIT.name

    @property
    def mostly_waits(self) -> bool:
        return self.tier.name == CLUSTER.name and self.module.setting("test.mostly.waits") == "true"

    def run(self) -> None:
        """Only the first call does anything."""
        if not self.claimed.acquire(blocking=False):
            return
        try:
            if not self.is_built():
                return
            worker = Worker(self.module, self.tier, self.properties)
            self._discover(worker)
            self.discovered.set()
            self._drain(worker)
            self.run_waiting()
            self.is_alone = False
            self.waiting.extend(self.postponed)
            run_jobs([self.run_waiting] * WAITING_JVMS, WAITING_JVMS, self.report)
        finally:
            self.discovered.set()
            self.ended.set()

    def run_waiting(self) -> None:
        """Several threads may call this, each of which starts a JVM."""
        while self.waiting:
            self._drain(Worker(self.module, self.tier, self.properties))

    def test_name(self, class_name: str) -> str:
        return f"{self.tier.name} {self.module.path} {class_name}"

    def has_match(self, pattern: str) -> bool:
        tests = ((name, method) for name in self.methods for method in self.methods[name])
        return any(matches(pattern, *test) for test in tests)

    def _discover(self, worker: Worker) -> None:
        for _, name, method in worker.request("list", str(self.module.target / "test-classes")):
            if any(matches(pattern, name, method) for pattern in self.patterns):
                self.methods.setdefault(name, []).append(method)
                if self.only_lists:
                    self.report.say(f"{self.tier.name} {self.module.path} {name}#{method}")
        tests = {self.test_name(name): name for name in self.methods}
        due = sorted(tests.keys() - self.plan.passed)
        if due and not self.only_lists:
            if self.starts_processes:
                phases.make_aot_cache(self.report)
            for test in sorted(due, key=lambda each: self.plan.ranks.get(each, 0)):
                queue = self.postponed if test in self.plan.side_by_side else self.waiting
                queue.append(tests[test])

    def _drain(self, worker: Worker) -> None:
        passed = []
        for name in consume(self.waiting):
            if not self._run_class(worker, name):
                # A failure ends the JVM, so that its leftovers cannot affect another class.
                worker.close()
                return
            passed.append(name)
            if not self.is_built():
                self.waiting.clear()
        if worker.close() != 0:
            self.report.count("failed", str(self.module.path), excerpt(worker.take_output()))
            for name in passed:
                self.plan.record(self.test_name(name), False, 0, None)

    def _run_class(self, worker: Worker, name: str) -> bool:
        began, busy = time.monotonic(), busy_seconds()
        short = name.rpartition(".")[2]
        results: list[list[str]] = []
        try:
            results.extend(worker.request("run", name, *self.methods[name]))
        except WorkerError as error:
            results.append(["failed", "*", str(error)])
        for result in results:
            if result[0] == "skipped" and not self.may_skip:
                result[0], result[2] = "failed", f"--ci allows no skipped test: {result[2]}"
        for outcome, test, reason in results:
            self.report.count(outcome, f"{short}#{test}", reason)
        passed = all(outcome != "failed" for outcome, _, _ in results)
        cpu_seconds = busy_seconds() - busy if self.is_alone else None
        self.plan.record(self.test_name(name), passed, time.monotonic() - began, cpu_seconds)
        output = worker.take_output()
        log = LOGS / f"{self.module.path.name}-{self.tier.name}-{name}.log"
        log.write_text(output)
        label = f"{self.tier.name}: {self.module.path} {short}"
        self.report.timed(label, began, "ok" if passed else "FAILED")
        if not passed:
            self.report.say(f"{excerpt(output)}\nAll output is in {log}")
        return passed


def run_suites(first: list[Job], suites: list[Suite], threads: int, report: Report) -> None:
    """Suites that mostly wait get a further thread, unless only one is wanted."""
    light = [suite for suite in suites if suite.mostly_waits and threads > 1]
    others = [suite.run for suite in suites if suite not in light]
    helpers = [partial(help_out, suites)] * threads
    main = partial(run_jobs, [*first, *others, *helpers], threads, report)
    beside = [partial(run_after_processes, suite, suites) for suite in light]
    run_jobs([main, *beside], 1 + len(beside), report)


def run_during_build(build: phases.Build, suites: list[Suite]) -> None:
    """Runs suites as their modules are built. It starts none after the build has ended."""
    for suite in suites:
        if suite.is_built() and not build.has_ended:
            suite.run()
    build.wait()


def run_after_processes(light: Suite, suites: list[Suite]) -> None:
    """Clusters of processes leave no CPU for it."""
    for suite in suites:
        if suite.starts_processes:
            suite.ended.wait()
    light.run()


def help_out(suites: list[Suite]) -> None:
    """Adds a JVM to suites that have started, beginning with the one that has most classes left."""
    for suite in suites:
        suite.discovered.wait()
    for suite in sorted(suites, key=lambda each: -len(each.waiting)):
        suite.run_waiting()


def excerpt(output: str) -> str:
    """Returns the lines around the first failure, or else the last ones."""
    lines = [line[:400] for line in output.splitlines() if not FRAMEWORK_FRAME.match(line)]
    failures = (i for i, line in enumerate(lines) if re.match(r"== .* failed in \d+ ms", line))
    first = next(failures, len(lines) - SHOWN_LINES + 10) - 10
    return "\n".join(lines[max(0, first) :][:SHOWN_LINES])


def run_jobs(jobs: list[Job], threads: int, report: Report) -> None:
    """Starts the jobs in their order, and returns when all have ended."""
    waiting = deque(jobs)

    def work() -> None:
        for job in consume(waiting):
            try:
                job()
            except Exception:
                report.count("failed", "the test runner", traceback.format_exc())

    # As daemons, they do not delay an interrupted run.
    pool = [threading.Thread(target=work, daemon=True) for _ in range(threads)]
    for thread in pool:
        thread.start()
    for thread in pool:
        thread.join()
