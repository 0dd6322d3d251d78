"""Remembers the modules whose Java files have passed, until their inputs change."""

from __future__ import annotations

import hashlib
import os
import zipfile
import zlib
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


@cache
def _compiled(entry: Path) -> str:
    """Identifies built classes by their contents, and any other file by its time."""
    if entry.is_dir():
        classes = sorted(entry.rglob("*.class"))
        return str([zlib.crc32(path.read_bytes()) for path in classes])
    if not entry.is_relative_to(ROOT) or entry.suffix != ".jar":
        return f"{entry} {entry.stat().st_mtime_ns}"
    with zipfile.ZipFile(entry) as jar:
        return str(sorted(each.CRC for each in jar.infolist() if each.filename.endswith(".class")))


def fingerprint(module: Path, linted: list[Path]) -> str:
    """Covers the linters, the module's sources, and all classes that they are checked against."""
    target = module / "target"
    libraries = map(Path, filter(None, (target / "test.classpath").read_text().split(os.pathsep)))
    entries = [target / "classes", target / "test-classes", *libraries]
    inputs = [_compiled(entry) for entry in entries if entry.exists()]
    inputs += map(_digest, [Path(".mvn/lint"), Path("pom.xml"), module / "src"])
    inputs += [str(path) for path in linted if path.is_relative_to(module / "src")]
    return hashlib.sha256(os.fsencode("".join(inputs))).hexdigest()


def has_passed(module: Path, expected: str) -> bool:
    stamp = module / "target/linted"
    return stamp.exists() and stamp.read_text() == expected


def remember(module: Path, passed: str) -> None:
    (module / "target/linted").write_text(passed)
