"""The Maven modules, as their POMs describe them."""

from __future__ import annotations

import os
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parents[2]
LOGS = Path("target/test-logs")
NAMESPACE = {"": "http://maven.apache.org/POM/4.0.0"}


@cache
def pom(directory: Path) -> ElementTree.Element:
    return ElementTree.parse(ROOT / directory / "pom.xml").getroot()


def artifact(directory: Path) -> str:
    return pom(directory).findtext("artifactId", "", NAMESPACE)


@dataclass(frozen=True)
class Module:
    """A module with sources. Its path is relative to the root."""

    path: Path

    @property
    def target(self) -> Path:
        return ROOT / self.path / "target"

    @property
    def uses_launcher(self) -> bool:
        """Whether its cluster tests start servers as processes, through ./engram."""
        return self.path.parts[0] in ("client-compat", "deploy", "integration-tests")

    def setting(self, name: str) -> str:
        """Returns a property of its POM, or else of the root's."""
        own = pom(self.path).findtext(f"properties/{name}", None, NAMESPACE)
        return pom(Path()).findtext(f"properties/{name}", "", NAMESPACE) if own is None else own

    def test_sources(self) -> dict[str, Path]:
        """Returns the file of each class by its full name."""
        root = ROOT / self.path / "src/test/java"
        files = root.rglob("*.java")
        return {".".join(file.relative_to(root).with_suffix("").parts): file for file in files}

    def class_path(self) -> str:
        own = [str(self.target / name) for name in ("test-classes", "classes")]
        return os.pathsep.join([*own, (self.target / "test.classpath").read_text()])


def all_modules(directory: Path = Path()) -> list[Module]:
    found = [Module(directory)] if (ROOT / directory / "src").is_dir() else []
    for child in pom(directory).findall("modules/module", NAMESPACE):
        found += all_modules(directory / (child.text or ""))
    return found


def module_of(file: Path) -> Module | None:
    """Returns the innermost module that contains a file, which need not exist any more."""
    modules = all_modules()
    return next((Module(parent) for parent in file.parents if Module(parent) in modules), None)
