"""The steps beside the tests: the Maven build, the format check and the linters."""

from __future__ import annotations

import os
import re
import subprocess
import time
from functools import cache
from pathlib import Path

import processes
from modules import LOGS, Module
from report import Report

MAVEN_GOAL = re.compile(r"\[INFO\] --- \S+:\S+ \((?:default-)?(\S+)\) @ (\S+) ---")
# The modules that the launcher builds unless their stamp is newer than their sources.
LAUNCHED = [Path("node"), Path("deploy/control-plane"), Path("deploy/distribution")]


def build(modules: list[Module], options: list[str], report: Report) -> bool:
    """Packages the modules and those below them, with their test classes."""
    projects = ",".join(str(module.path) for module in modules)
    command = ["mvn", "-B", "-Pclass-paths", "-DskipTests", *options, "-pl", projects, "-am"]
    started_at = time.time()
    phase, began = "build: start Maven", time.monotonic()
    child = processes.start([*command, "package"], stdout=subprocess.PIPE)
    lines, built = [], set()
    for line in child.stdout or []:
        lines.append(line)
        if goal := MAVEN_GOAL.search(line):
            report.timed(phase, began, "ok" if phase.endswith(" compile") else None)
            phase, began = f"build: {goal[2]} {goal[1]}", time.monotonic()
            built.add(goal[2])
    (LOGS / "build.log").write_text("".join(lines))
    if processes.wait(child) != 0:
        first_error = next((i for i, line in enumerate(lines) if "[ERROR]" in line), len(lines))
        shown = [line for line in lines[max(0, first_error - 40) :] if "[INFO]" not in line]
        report.say("".join(shown[:60]))
        report.count("failed", "build", f"see {LOGS}/build.log")
        return False
    for stamp in [path / "target/engram-built" for path in LAUNCHED if path.name in built]:
        stamp.touch()
        os.utime(stamp, (started_at, started_at))
    return True


@cache
def make_aot_cache(report: Report) -> None:
    """Otherwise the launcher would make it within the time limit of a test's first start."""
    run("build: AOT cache", ["sh", "-c", "./engram up --help >/dev/null"], report)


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
