"""Finds the files that a linter has not yet accepted in the release named in .mvn/last-release."""

from __future__ import annotations

import os
import re
import subprocess
from functools import cache
from pathlib import Path

from sources import EXEMPTIONS, ROOT, exemptions

CHECK = ".mvn/lint/check.py"
WHOLE = r"(?s).+"


def constants(names: str) -> tuple[str, str]:
    """Matches assignments in check.py, with their continuation lines."""
    return CHECK, rf"(?m)^(?:{names}) = .*(?:\n[ \])].*)*"


def maven(names: str) -> tuple[str, str]:
    return "pom.xml", rf"<(?:{names})>[^<]+"


def conda(name: str) -> tuple[str, str]:
    return ".mvn/tools.sh", rf"\b{name}==?[\d.]+"


def npm(names: str) -> tuple[str, str]:
    return "deploy/console/package.json", rf'"(?:{names})": (?:"[^"]*"|\{{[^}}]*)'


TYPESCRIPT = [npm(r"typescript|@types(?:cript)?/.+?"), ("deploy/console/tsconfig.json", WHOLE)]
# Each linter's version and settings: a file, and a pattern for the passages that matter.
SETTINGS = {
    "format": [maven("google-java-format.version"), (".mvn/format", r'-jar "\$jar".*?"@\$list"')],
    "javac": [
        maven("errorprone.version|nullaway.version|maven.compiler.release"),
        constants(r"JAVAC_FLAGS|ERROR_PRONE|\w+_CHECKS"),
    ],
    "shellcheck": [conda("shellcheck"), (CHECK, r'\["shellcheck",.*?\]')],
    "ruff": [conda("ruff"), constants("RUFF"), (".mvn/lint/ruff.toml", WHOLE)],
    "mypy": [conda("mypy"), constants("MYPY")],
    "rubocop": [constants("RUBOCOP")],
    "eslint": [
        *TYPESCRIPT,
        npm(r".*eslint.*?|globals"),
        constants("ESLINT"),
        ("deploy/console/eslint.config.js", WHOLE),
    ],
    "tsc": [*TYPESCRIPT, constants("TSC")],
    "prettier": [npm("prettier"), constants("PRETTIER")],
}


def since_release(linter: str, files: list[Path]) -> list[Path]:
    """Returns the changed ones, or all if the release is absent or had another linter."""
    changed = changed_files()
    if changed is None or not all(is_unchanged(*setting) for setting in SETTINGS[linter]):
        return files
    return [path for path in files if path in changed]


def is_unchanged(file: str, pattern: str) -> bool:
    """A setting that the pattern no longer finds counts as changed."""
    current = re.findall(pattern, (ROOT / file).read_text(encoding="utf-8"))
    return bool(current) and current == re.findall(pattern, released_text(file))


@cache
def changed_files() -> set[Path] | None:
    """Includes uncommitted files, and those that have lost their exemption."""
    # A source archive may lie inside another repository.
    if not (ROOT / ".git").exists():
        return None
    edited = git("diff", "-z", "--name-only", "--no-renames", release(), "--")
    untracked = git("ls-files", "-z", "--others", "--exclude-standard")
    if edited is None or untracked is None:
        return None
    exempt_then = exemptions(released_text(str(EXEMPTIONS)))
    exempt_now = exemptions((ROOT / EXEMPTIONS).read_text())
    # An exempt file may have moved, so only its name identifies it.
    names = {path.name for path in exempt_then - exempt_now}
    tracked = map(Path, (git("ls-files", "-z") or "").split("\0"))
    cleaned = {path for path in tracked if path.name in names}
    return cleaned.union(map(Path, (edited + untracked).split("\0")))


def release() -> str:
    return (ROOT / ".mvn/last-release").read_text().strip()


@cache
def released_text(file: str) -> str:
    return git("show", f"{release()}:{file}") or ""


def git(*arguments: str) -> str | None:
    """Returns None if git is missing or fails, as it does for a commit that a clone lacks."""
    try:
        output = subprocess.check_output(["git", *arguments], cwd=ROOT, stderr=subprocess.DEVNULL)
    except (OSError, subprocess.CalledProcessError):
        return None
    return os.fsdecode(output)
