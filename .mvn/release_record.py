"""The results of release checks, from this machine and others, and which hold for a commit."""

from __future__ import annotations

import json
import subprocess
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import asdict, dataclass
from functools import cache, cached_property
from pathlib import Path

from release_parts import PARTS, SOURCE_READERS, depends_on, is_loaded_as_data
from release_sources import TestSources, is_test_source

RESULTS = Path("target/release")
PUBLISHED = Path("integration-tests/release.json")
# A class mostly waits if it uses less than this part of one CPU.
WAITING_LOAD = 0.5


class DamagedRecordError(Exception):
    """A file of results cannot be read."""


@dataclass(frozen=True)
class Attempt:
    """One run of a part, or of one of its classes. A run that never ended has no exit code."""

    commit: str
    exit_code: int | None
    seconds: float
    started_ms: int = 0
    # "TIER MODULE CLASS", or empty for the part itself.
    test: str = ""
    # Known only for a class that ran alone.
    cpu_seconds: float | None = None

    def file(self, part: str, suffix: str) -> Path:
        return RESULTS / part / f"{self.started_ms}-{self.commit[:8]}{suffix}"

    def save(self, part: str) -> None:
        write(self.file(part, ".json"), json.dumps(asdict(self)))


class Record:
    def __init__(self, commit: str) -> None:
        self.commit = commit
        self.reload()

    def reload(self) -> None:
        found = list(local_attempts())
        for file in [*PUBLISHED.parent.glob(PUBLISHED.name), *RESULTS.glob("merged-*.json")]:
            found = read_published(file) + found
        # A finished attempt replaces the copy that was published while it ran.
        found.sort(key=lambda each: (each[1].started_ms, each[1].exit_code is not None))
        unique = {(part, each.test, each.started_ms): each for part, each in found}
        # All attempts on any commit, by part and test, with the latest last.
        self._history: dict[str, dict[str, list[Attempt]]] = defaultdict(lambda: defaultdict(list))
        for (part, test, _), attempt in unique.items():
            self._history[part][test].append(attempt)

    @cached_property
    def _sources(self) -> TestSources:
        return TestSources(self.commit)

    def attempts(self, part: str, test: str = "") -> list[Attempt]:
        """Returns those that count for this commit."""
        return [each for each in self._history[part][test] if self._holds(part, each)]

    def _holds(self, part: str, attempt: Attempt) -> bool:
        class_name = attempt.test.rpartition(" ")[2] or PARTS[part].main_class
        edited = edited_tests(part, attempt.commit, self.commit)
        if not edited:
            return edited is not None
        if not class_name:
            return not any(depends_on(part, file) for file in edited)
        reached = self._sources.reached(class_name)
        return bool(reached) and not reached & edited and not class_name.endswith(SOURCE_READERS)

    def has_passed(self, part: str, test: str = "") -> bool:
        return any(attempt.exit_code == 0 for attempt in self.attempts(part, test)[-1:])

    def failed_last(self, part: str, test: str = "") -> bool:
        """On any commit, because the next commit is usually the attempt to fix it."""
        return any(attempt.exit_code for attempt in self._history[part][test][-1:])

    def _tests(self, part: str) -> list[str]:
        return sorted(filter(None, self._history[part]))

    def _measured(self, part: str, test: str) -> list[Attempt]:
        attempts = self._history[part][test]
        return [each for each in attempts if each.exit_code == 0 and each.cpu_seconds is not None]

    def plan(self, part: str) -> str:
        """Returns the input of runner/plan.py. A part that has passed is repeated in full."""
        tests = self._tests(part)
        resumed = [] if self.has_passed(part) else tests
        ranks = {test: self._history[part][test][-1].seconds for test in tests}
        plan = {
            "passed": [test for test in resumed if self.has_passed(part, test)],
            "ranks": ranks | {test: -1 for test in tests if self.failed_last(part, test)},
            "side_by_side": [test for test in tests if self._may_share_cpus(part, test)],
        }
        return json.dumps(plan)

    def _may_share_cpus(self, part: str, test: str) -> bool:
        last = self._measured(part, test)[-1:]
        return (
            PARTS[part].overlaps_classes
            and any((each.cpu_seconds or 0) < WAITING_LOAD * each.seconds for each in last)
            and not self.failed_last(part, test)
            and not self._sources.is_isolated(test.rpartition(" ")[2])
        )

    def publish(self) -> None:
        """Of a class, it keeps only what a later plan needs. Each attempt takes one line."""
        parts = []
        for part in PARTS:
            kept = self.attempts(part)
            for test in self._tests(part):
                kept += self._measured(part, test)[-1:] + self.attempts(part, test)[-1:]
                kept += self._history[part][test][-1:]
            lines = ",".join(f"\n  {json.dumps(asdict(each))}" for each in dict.fromkeys(kept))
            parts.append(f'\n "{part}": [{lines}]')
        write(PUBLISHED, f'{{"commit": "{self.commit}", "parts": {{{",".join(parts)}}}}}\n')

    def describe(self, part: str) -> str:
        attempts = self.attempts(part)
        last = attempts[-1] if attempts else None
        if last is None:
            state = "not run"
        elif last.exit_code is None:
            state = "not finished"
        elif last.exit_code == 0:
            state = f"passed in {last.seconds} s on {last.commit[:8]}"
        else:
            state = f"FAILED; see {last.file(part, '.log')}"
        if failures := sum(1 for attempt in attempts[:-1] if attempt.exit_code):
            state += f" (earlier failures: {failures})"
        tests = [] if self.has_passed(part) else self._tests(part)
        passed = sum(self.has_passed(part, test) for test in tests)
        return f"{state} (classes that need no repeat: {passed})" if passed else state


def resolve(revision: str) -> str:
    """Returns the id of a commit, or an empty string if this repository does not have it."""
    command = ["git", "rev-parse", "-q", "--verify", "--end-of-options", f"{revision}^{{commit}}"]
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False).stdout.strip()


@cache
def changed_files(tested: str, commit: str) -> set[str] | None:
    if not resolve(tested):
        return None
    command = ["git", "diff", "-z", "--name-only", "--no-renames", tested, commit, "--"]
    return set(filter(None, subprocess.check_output(command, text=True).split("\0")))


@cache
def edited_tests(part: str, tested: str, commit: str) -> set[str] | None:
    """Returns the changed test sources, or None if another change voids all of the part."""
    changed = changed_files(tested, commit)
    if changed is None:
        return None
    tests = {file for file in changed if is_test_source(file) and not is_loaded_as_data(file)}
    return None if any(depends_on(part, file) for file in changed - tests) else tests


def local_attempts() -> Iterator[tuple[str, Attempt]]:
    for file in RESULTS.glob("*/*.json"):
        attempt = Attempt(**json.loads(file.read_text()))
        yield file.parent.name, attempt
        classes = file.with_suffix(".classes")
        # A crash can leave an incomplete last line.
        for line in classes.read_text().split("\n")[:-1] if classes.exists() else []:
            yield file.parent.name, Attempt(commit=attempt.commit, **json.loads(line))


def read_published(file: Path) -> list[tuple[str, Attempt]]:
    try:
        parts = json.loads(file.read_text())["parts"]
        return [(part, Attempt(**each)) for part in parts for each in parts[part]]
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise DamagedRecordError(f"cannot read the results in {file}: {error}") from error


def merge(file: Path) -> None:
    """Adopts what another machine has published."""
    read_published(file)
    write(RESULTS / f"merged-{len(list(RESULTS.glob('merged-*.json')))}.json", file.read_text())


def write(file: Path, text: str) -> None:
    draft = file.with_suffix(".new")
    draft.parent.mkdir(parents=True, exist_ok=True)
    draft.write_text(text)
    draft.replace(file)
