"""The steps beside the tests: the Maven build, the format check and the linters."""

from __future__ import annotations

import os
import re
import subprocess
import threading
import time
from functools import cache
from pathlib import Path

import processes
from modules import LOGS, Module, all_modules, artifact
from report import Report

MAVEN_STEP = re.compile(r"\[INFO\] --- .*\((\S+)\) @ (\S+) ---")
# This step follows a module's classes and class path, and all steps of the modules below it.
LAST_STEP = "module-is-built"
# The modules that the launcher builds unless their stamp is newer than their sources.
LAUNCHED = [Path("node"), Path("deploy/control-plane"), Path("deploy/distribution")]

_training = threading.Lock()


class Build:
    """Packages modules and those below them, with their test classes."""

    def __init__(self, modules: list[Module], options: list[str], report: Report) -> None:
        self._modules = modules
        self._options = options
        self._report = report
        self._progress = threading.Condition()
        self._built: set[Module] = set()
        self._succeeded = False
        self.has_ended = False

    def run(self) -> None:
        try:
            self._succeeded = not self._modules or self._run_maven()
        finally:
            with self._progress:
                self.has_ended = True
                self._progress.notify_all()

    def wait(self, module: Module | None = None) -> bool:
        """Waits for one module, or else for all. Returns False if the build has failed."""
        with self._progress:
            self._progress.wait_for(lambda: self.has_ended or module in self._built)
            return self._succeeded or not self.has_ended

    def _run_maven(self) -> bool:
        projects = ",".join(str(module.path) for module in self._modules)
        command = ["mvn", "-B", "-Pclass-paths", "-DskipTests", *self._options, "-pl", projects]
        started_at = time.time()
        child = processes.start([*command, "-am", "package"], stdout=subprocess.PIPE)
        modules = {artifact(module.path): module for module in all_modules()}
        lines = []
        began: dict[str, float] = {}
        for line in child.stdout or []:
            lines.append(line)
            if not (step := MAVEN_STEP.search(line)):
                continue
            began.setdefault(step[2], time.monotonic())
            if step[1] == LAST_STEP and (module := modules.get(step[2])):
                self._report.timed(f"build: {module.path}", began[step[2]], "ok")
                with self._progress:
                    self._built.add(module)
                    self._progress.notify_all()
        (LOGS / "build.log").write_text("".join(lines))
        if processes.wait(child) != 0:
            first_error = next((i for i, line in enumerate(lines) if "[ERROR]" in line), len(lines))
            shown = [line for line in lines[max(0, first_error - 40) :] if "[INFO]" not in line]
            self._report.say("".join(shown[:60]))
            self._report.count("failed", "build", f"see {LOGS}/build.log")
            return False
        for stamp in [path / "target/engram-built" for path in LAUNCHED if path.name in began]:
            stamp.touch()
            os.utime(stamp, (started_at, started_at))
        return True


def make_aot_cache(report: Report) -> None:
    """Otherwise servers would start slowly, and train within the time limit of a test."""
    with _training:
        _train_once(report)


@cache
def _train_once(report: Report) -> None:
    run("build: AOT cache", [".mvn/aot-cache"], report)


def run(name: str, command: list[str], report: Report) -> None:
    """Runs a check, and shows what it has printed."""
    began = time.monotonic()
    child = processes.start(command, stdout=subprocess.PIPE)
    output = child.communicate()[0].strip()
    failed = processes.wait(child) != 0
    report.timed(name, began, "FAILED" if failed else "ok")
    if output:
        report.say(output)
    if failed:
        report.count("failed", name, output.rpartition("\n")[2])
