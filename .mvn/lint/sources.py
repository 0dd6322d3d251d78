"""Selects the files to lint: every source file that exempt.txt does not cover."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
EXEMPTIONS = Path(".mvn/lint/exempt.txt")

# Language: (file name suffix, interpreter in the first line).
LANGUAGES = {
    "java": (r"\.java", rb"java"),
    "shell": (r"\.(ba)?sh", rb"(ba|da|k)?sh"),
    "python": (r"\.pyi?", rb"python[0-9.]*"),
    "ruby": (r"\.rb", rb"ruby"),
    "javascript": (r"\.([cm]?[jt]s|[jt]sx|vue|svelte)", rb"node"),
}


def language(path: Path) -> str | None:
    with (ROOT / path).open("rb") as file:
        first_line = file.readline(200)
    for name, (suffix, interpreter) in LANGUAGES.items():
        shebang = rb"#!.*\b" + interpreter + rb"\b"
        if re.fullmatch(suffix, path.suffix) or re.match(shebang, first_line):
            return name
    return None


def all_files() -> set[Path]:
    """Files relative to the root, without build output. A source archive has no .git."""
    if (ROOT / ".git").exists() and shutil.which("git"):
        listing = subprocess.check_output(
            ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], cwd=ROOT
        )
        paths = [ROOT / name for name in os.fsdecode(listing).split("\0")]
    else:
        ignored = (ROOT / ".gitignore").read_text().split()
        paths = []
        for directory, children, names in os.walk(ROOT):
            children[:] = [child for child in children if child + "/" not in ignored]
            paths += [Path(directory, name) for name in names]
    return {path.relative_to(ROOT) for path in paths if path.is_file()}


def exemptions(text: str) -> set[Path]:
    return {Path(line.split(" -> ")[-1]) for line in text.splitlines() if line and line[0] != "#"}


def select(named: list[Path]) -> tuple[list[Path], list[Path]]:
    """Returns the named files, or else all, that are not exempt, and the stale exemptions."""
    listed = exemptions((ROOT / EXEMPTIONS).read_text())
    files = all_files()
    checked = files - listed
    stale = []
    for missing in sorted(listed - files):
        moved = {path for path in checked if path.name == missing.name}
        if len(moved) > 1:
            moved = {path for path in moved if path.parent.name == missing.parent.name}
        if len(moved) == 1:
            checked -= moved
        else:
            stale.append(missing)
    return sorted(checked.intersection(named) if named else checked), stale
