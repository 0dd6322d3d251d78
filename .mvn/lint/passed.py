"""Remembers the modules whose Java files have passed, until their inputs change."""

from __future__ import annotations

import hashlib
import os
from functools import cache
from pathlib import Path

from sources import ROOT, all_files


@cache
def _files() -> list[Path]:
    return sorted(all_files())


@cache
def _digest(directory: Path) -> str:
    digest = hashlib.sha256()
    for path in _files():
        if path.is_relative_to(directory):
            digest.update(os.fsencode(path) + hashlib.sha256(path.read_bytes()).digest())
    return digest.hexdigest()


def fingerprint(module: Path) -> str:
    """Covers the linters, the libraries, and the sources of the module and of those below it."""
    class_path = (module / "target/test.classpath").read_text()
    entries = map(Path, class_path.split(os.pathsep))
    built = [entry.relative_to(ROOT) for entry in entries if entry.is_relative_to(ROOT)]
    sources = [module / "src", *(entry.parent.parent / "src" for entry in built)]
    inputs = [Path(".mvn/lint"), Path("pom.xml"), *sources]
    return hashlib.sha256(os.fsencode(class_path + "".join(map(_digest, inputs)))).hexdigest()


def has_passed(module: Path, expected: str) -> bool:
    stamp = module / "target/linted"
    return stamp.exists() and stamp.read_text() == expected


def remember(module: Path, passed: str) -> None:
    (module / "target/linted").write_text(passed)
