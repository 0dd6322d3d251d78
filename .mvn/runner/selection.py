"""Decides which modules are built, which files are linted and which tests run."""

from __future__ import annotations

import os
import re
import subprocess
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from pathlib import Path

from modules import Module, all_modules, module_of


class UsageError(Exception):
    """The command line selects nothing."""


@dataclass(frozen=True)
class Tier:
    name: str
    tags: str


# Specimens fail on purpose, in the test of this runner.
UNIT = Tier("unit", "!cluster & !long & !specimen")
CLUSTER = Tier("cluster", "cluster & !long")
SMOKE = Tier("cluster", "cluster & smoke & !long")
REST = Tier("cluster", "cluster & !smoke & !long")
TAGGED_PARTS = ["flash", "kafka", "arm64", "install", "kubernetes"]
LONG_PARTS = {
    "all": Tier("long", "long"),
    "cluster": Tier("long", " & !".join(["long", *TAGGED_PARTS])),
    **{part: Tier("long", f"long & {part}") for part in TAGGED_PARTS},
}

# The tests of files that are no part of their module. The first pattern that matches applies.
READERS = {
    "docs/install.md": ("node/tools", ["TidyTest", "DoctorTest"]),
    "docs/monitoring.md": ("integration-tests", ["AlertRulesIT"]),
    "docs/reference/commands.md": ("node/tools", ["TidyTest", "CommandPageTest"]),
    "*.md": ("node/tools", ["TidyTest"]),
    "deploy/engram.conf": ("node/tools", ["TidyTest"]),
    ".mvn/lint/exempt.txt": ("node/tools", ["LintExemptionsTest"]),
    ".mvn/lint/*": ("integration-tests", ["LintScopeTest"]),
    "node/pom.xml": ("node/tools", ["*"]),
    "integration-tests/support/*": ("integration-tests", ["*"]),
    ".mvn/runner/*": ("integration-tests", ["*"]),
    "deploy/monitoring/*": ("integration-tests", ["*"]),
    "deploy/helm/*": ("deploy/operator", ["*"]),
    "deploy/launcher/*": ("deploy/distribution", ["*"]),
    "deploy/pom.xml": ("deploy/distribution", ["*"]),
    ".mvn/*": ("deploy/distribution", ["*"]),
    "engram": ("deploy/distribution", ["*"]),
}


@dataclass
class Selection:
    tiers: list[Tier]
    # The modules to build, each with patterns of the form CLASS or CLASS#METHOD.
    tests: dict[Module, list[str]]
    # The FILES of lint/check.py, or None to run no linter.
    lint: list[str] | None = None
    # The patterns that must match a test.
    required: list[str] = field(default_factory=list)


def matches(pattern: str, class_name: str, method: str | None = None) -> bool:
    of_class, _, of_method = pattern.partition("#")
    name = class_name if "." in of_class else class_name.rpartition(".")[2]
    return fnmatchcase(name, of_class) and (method is None or fnmatchcase(method, of_method or "*"))


def by_names(names: list[str], tiers: list[Tier]) -> Selection:
    """Names are patterns of tests, or directories that limit the modules."""
    directories = [Path(name) for name in names if Path(name).is_dir()]
    patterns = [Path(name).name.removesuffix(".java") for name in names if not Path(name).is_dir()]
    modules = [module for each in directories or [Path()] for module in modules_below(each)]
    if not patterns:
        return Selection(tiers, {module: ["*"] for module in modules}, required=["*"])
    tests: dict[Module, list[str]] = {}
    for pattern in patterns:
        found = [module for module in modules if sources(module, pattern)]
        if not found:
            raise UsageError(f"no test class matches '{pattern}'")
        for module in found:
            tests.setdefault(module, []).append(pattern)
    return Selection(tiers, tests, required=patterns)


def modules_below(directory: Path) -> list[Module]:
    found = [module for module in all_modules() if module.path.is_relative_to(directory)]
    if not found:
        raise UsageError(f"'{directory}' contains no module")
    return found


def sources(module: Module, pattern: str) -> list[Path]:
    return [file for name, file in module.test_sources().items() if matches(pattern, name)]


def may_have_tests(module: Module, tier: Tier) -> bool:
    """Saves the start of a JVM for a module in which a required tag does not occur."""
    texts = [file.read_text(encoding="utf-8") for file in module.test_sources().values()]
    required = [tag for tag in tier.tags.split(" & ") if not tag.startswith("!")]
    return bool(texts) and all(any(f'"{tag}"' in text for text in texts) for tag in required)


def long_parts(chosen: Selection) -> set[str]:
    """Returns the parts whose tools the selected long tests may need, before they are compiled."""
    wanted = {part for part, tier in LONG_PARTS.items() if tier in chosen.tiers}
    found: set[str] = set()
    for module, patterns in chosen.tests.items():
        # The other modules need no further tools.
        if wanted and module.uses_launcher:
            for file in {file for pattern in patterns for file in sources(module, pattern)}:
                tags = set(re.findall(r'@Tag\("(\w+)"\)', file.read_text(encoding="utf-8")))
                if "long" in tags:
                    found |= tags.intersection(TAGGED_PARTS) or {"cluster"}
    return found if "all" in wanted else found & wanted


def by_changes(files: list[Path]) -> Selection:
    tests: dict[Module, list[str]] = {}
    for file in files:
        reader = next((READERS[each] for each in READERS if fnmatchcase(str(file), each)), None)
        if reader:
            tests.setdefault(Module(Path(reader[0])), []).extend(reader[1])
        elif file == Path("pom.xml"):
            tests.update({module: ["*"] for module in all_modules()})
        elif module := module_of(file):
            tests[module] = ["*"]
    return Selection([UNIT], tests, [str(file) for file in files if file.is_file()] or None)


def changed_files(base: str) -> list[Path]:
    """Without a base, returns the uncommitted changes, or else those of the last commit."""
    untracked = git_paths("ls-files", "-z", "--others", "--exclude-standard")
    diff = ["diff", "-z", "--name-only", "--no-renames", "--end-of-options"]
    files = git_paths(*diff, base or "HEAD", "--") + untracked
    return files if files or base else git_paths(*diff, "HEAD~", "--")


def git_paths(*arguments: str) -> list[Path]:
    result = subprocess.run(["git", *arguments], capture_output=True, check=False)
    if result.returncode != 0:
        reason = os.fsdecode(result.stderr).partition("\n")[0]
        raise UsageError(f"git cannot list the changes: {reason}")
    return [Path(name) for name in os.fsdecode(result.stdout).split("\0") if name]
