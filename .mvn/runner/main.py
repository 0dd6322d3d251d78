"""Implements `./engram test`: runs the Maven build, the linters and the tests side by side.

Maven would test one module after another and stop at the first failure. Here, no test waits for
the tests of another module. .mvn/test prints the help and installs the tools.
"""

from __future__ import annotations

import argparse
import os
import shutil
import signal
import sys
from functools import partial
from pathlib import Path
from typing import NoReturn

import phases
import processes
import selection
from modules import LOGS, ROOT, Module, all_modules
from plan import Plan
from report import Report
from selection import CLUSTER, LONG_PARTS, REST, SMOKE, UNIT, Selection, Tier, UsageError
from suites import Job, Suite, run_during_build, run_suites

USAGE_ERROR = 64
INTERRUPTED = 130
# Each job may take a few gigabytes.
MAX_DEFAULT_JOBS = 4


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise UsageError(message)


def parse() -> argparse.Namespace:
    cpus = len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count()
    parser = Parser(add_help=False, allow_abbrev=False)
    parser.add_argument("names", nargs="*")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--changed", nargs="?", const="")
    mode.add_argument("--long", choices=LONG_PARTS)
    mode.add_argument("--lint", action="store_true")
    mode.add_argument("--ci", action="store_true")
    for flag, tier in {"--unit": UNIT, "--cluster": CLUSTER, "--rest": REST}.items():
        mode.add_argument(flag, dest="tier", action="store_const", const=tier)
    parser.add_argument("--list", action="store_true")
    parser.add_argument("--jobs", type=int)
    parser.add_argument("-D", dest="properties", action="append", default=[], type="-D{}".format)
    # For .mvn/release.
    parser.add_argument("--plan", type=Path)
    # For .mvn/test, which installs the tools of the parts that this prints.
    parser.add_argument("--print-long-parts", action="store_true")
    parser.set_defaults(cpus=min(cpus or 1, MAX_DEFAULT_JOBS))
    options = parser.parse_intermixed_args()
    if options.names and (options.lint or options.ci or options.changed is not None):
        raise UsageError("--changed, --ci and --lint take no names")
    if options.jobs is not None and options.jobs < 1:
        raise UsageError("--jobs must be at least 1")
    return options


def select(options: argparse.Namespace) -> Selection:
    if options.changed is not None:
        return selection.by_changes(selection.changed_files(options.changed))
    if options.long or options.tier:
        return selection.by_names(options.names, [options.tier or LONG_PARTS[options.long]])
    if options.names:
        long = [] if all(map(os.path.isdir, options.names)) else [LONG_PARTS["all"]]
        return selection.by_names(options.names, [UNIT, CLUSTER, *long])
    everything = {module: ["*"] for module in all_modules()}
    if options.lint or options.ci:
        return Selection([UNIT, CLUSTER] if options.ci else [], everything, lint=[])
    return Selection([UNIT, SMOKE], everything, lint=["--since-release"])


def execute(chosen: Selection, options: argparse.Namespace, report: Report) -> list[Suite]:
    threads = options.jobs or options.cpus
    plan = Plan(options.plan)
    build = phases.Build(list(chosen.tests), [f"-T{threads}", *options.properties], report)

    def lint(name: str, check: str) -> None:
        # The format of a file depends on no other, so the release's result still holds.
        files = ["--since-release"] if options.ci and check == "format" else chosen.lint or []
        if chosen.lint is not None and not options.list and (check == "scripts" or build.wait()):
            phases.run(f"lint: {name}", [".mvn/lint/check.py", check, *files], report)

    def suite_of(module: Module, tier: Tier) -> Suite:
        suite = Suite(module, tier, chosen.tests[module], options.properties, report, options.list)
        # The launcher would start a second build beside an unfinished one.
        suite.is_built = partial(build.wait, None if module.uses_launcher else module)
        suite.is_alone = tier.name == "long" and (options.jobs or 1) == 1
        suite.may_skip = not options.ci
        suite.plan = plan
        return suite

    suites = [
        suite_of(module, tier)
        for tier in chosen.tiers
        for module in all_modules()
        if module in chosen.tests and selection.may_have_tests(module, tier)
    ]
    early = partial(run_during_build, build, [suite for suite in suites if suite.tier == UNIT])
    first: list[Job] = [build.run, partial(lint, "scripts", "scripts"), *[early] * (threads - 1)]
    if chosen.lint is not None and not options.list and any(s.starts_processes for s in suites):
        # Otherwise every thread could come to wait for it, in a suite that starts processes.
        first.append(lambda: phases.make_aot_cache(report) if build.wait() else None)
    first += [partial(lint, "Java", "built"), partial(lint, "format", "format")]
    # The largest first, so that the run does not end with one long job.
    suites.sort(key=lambda each: (chosen.tiers.index(each.tier), -len(each.module.test_sources())))
    short = [suite for suite in suites if suite.tier.name != "long"]
    # Clusters of processes run beside the linters, which have no time limits. The few smoke tests
    # follow, because a second JVM can share only a suite of many classes.
    short.sort(key=lambda suite: (not suite.starts_processes, suite.tier != SMOKE))
    run_suites(first, short, threads, report)
    # Long tests fill heaps, disks and all CPUs, and some use fixed names of the machine.
    long = [suite for suite in suites if suite.tier.name == "long"]
    long.sort(key=lambda suite: plan.first_rank(suite.test_name("")))
    run_suites([], long, options.jobs or 1, report)
    return suites


def main() -> int:
    os.chdir(ROOT)
    options = parse()
    chosen = select(options)
    if options.print_long_parts:
        print(*[] if options.list else selection.long_parts(chosen))
        return 0
    shutil.rmtree(LOGS, ignore_errors=True)
    LOGS.mkdir(parents=True)
    report = Report()
    report.say(f"Modules: {' '.join(str(module.path) for module in chosen.tests) or 'none'}")
    suites = execute(chosen, options, report)
    if report.has_failures():
        return report.finish()
    for pattern in chosen.required:
        if not any(suite.has_match(pattern) for suite in suites):
            raise UsageError(f"no test of the selected tiers matches '{pattern}'")
    return 0 if options.list else report.finish()


if __name__ == "__main__":
    for interruption in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        # nohup ignores SIGHUP.
        if signal.getsignal(interruption) != signal.SIG_IGN:
            signal.signal(interruption, signal.default_int_handler)
    try:
        sys.exit(main())
    except UsageError as error:
        print(f"engram: {error}; see engram test --help", file=sys.stderr)
        sys.exit(USAGE_ERROR)
    except KeyboardInterrupt:
        sys.exit(INTERRUPTED)
    finally:
        processes.shut_down()
