#!/usr/bin/env python3
"""Lints the files that exempt.txt does not cover. The format check covers those too.

usage: check.py scripts [FILES]            ShellCheck, ruff, mypy, RuboCop, ESLint, tsc and Prettier
       check.py java MODULE [CLASS_PATH]   Error Prone and NullAway, on a compiled module
       check.py built [FILES]              the same on the modules that ./engram test has built
       check.py format [FILES]             google-java-format

FILES is a list of files, or --since-release (see changes.py). The default is all files.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import tempfile
from collections import defaultdict
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import changes
import passed
from sources import EXEMPTIONS, ROOT, all_files, language, select

# Takes a linter's name and the files that it could check, and returns those that it must check.
Scope = Callable[[str, list[Path]], list[Path]]

JAVAC_PACKAGES = {
    "exports": ["api", "file", "main", "model", "parser", "processing", "tree", "util"],
    "opens": ["code", "comp"],
}
JAVAC_FLAGS = [
    "-J-XX:TieredStopAtLevel=1",
    "-J-XX:+UseSerialGC",
    "-J-Duser.language=en",
    "-XDcompilePolicy=simple",
    "--should-stop=ifError=FLOW",
    "-proc:none",
    "-implicit:none",
    "--add-modules=jdk.incubator.vector",
    "-Xlint:-classfile,-incubating",
] + [
    f"-J--add-{access}=jdk.compiler/com.sun.tools.javac.{package}=ALL-UNNAMED"
    for access, packages in JAVAC_PACKAGES.items()
    for package in packages
]
# javac starts with 8 MB, and grows only by full collections.
JAVAC_MEMORY = ["-J-Xms768m", "-J-XX:MetaspaceSize=256m", "-J-XX:ReservedCodeCacheSize=240m"]
# The result of new code must not depend on the host's locale, charset or time zone.
HOST_CHECKS = [
    "DefaultLocale",
    "DefaultCharset",
    "StringCaseLocaleUsage",
    "JavaTimeDefaultTimeZone",
]
ERROR_PRONE = " ".join(
    ["-Xplugin:ErrorProne", "-XepOpt:NullAway:OnlyNullMarked=true"]
    + [f"-Xep:{check}:ERROR" for check in HOST_CHECKS]
)
MAIN_CHECKS = f"{ERROR_PRONE} -Xep:NullAway:ERROR -Xep:RequireExplicitNullMarking:ERROR"
TEST_CHECKS = f"{ERROR_PRONE} -Xep:NullAway:OFF -Xep:RequireExplicitNullMarking:OFF"

RUBOCOP = ["rubocop", "--enable-pending-cops", "--cache=false", "--format=quiet"]
RUFF = ["ruff", "check", "--quiet", "--no-cache", "--config=.mvn/lint/ruff.toml"]
MYPY = [
    "mypy",
    "--strict",
    "--scripts-are-modules",
    "--no-error-summary",
    "--cache-dir=target/tools/mypy",
    # Exempt modules and client libraries have no type annotations.
    "--follow-imports=silent",
    "--ignore-missing-imports",
    "--allow-untyped-calls",
]

CONSOLE = Path("deploy/console")
NPM_BIN = CONSOLE / "node_modules/.bin"
ESLINT = [f"{NPM_BIN}/eslint", f"--config={CONSOLE}/eslint.config.js", "--max-warnings=0"]
TSC = [f"{NPM_BIN}/tsc", "--project"]
PRETTIER = [f"{NPM_BIN}/prettier", "--check", "--log-level=warn"]


def run(command: list[str], files: list[Path]) -> list[str]:
    """Runs a linter, which prints its own findings, and returns the errors to report."""
    name = Path(command[0]).name
    if not files:
        return []
    if not shutil.which(command[0]):
        # Plain `mvn verify` must work without the tools that `./engram test` installs.
        print(f"[WARNING] lint: skipping {name}, which is not on PATH; ./engram test runs it")
        return []
    failed = subprocess.call([*command, *files]) != 0
    return [f"{name} reported the problems above"] if failed else []


def check_scripts(named: list[Path], scope: Scope) -> list[str]:
    files, stale = select(named)
    of_language: dict[str | None, list[Path]] = defaultdict(list)
    for path in files:
        of_language[language(path)].append(path)
    errors = [f"{path} no longer exists: remove its line from {EXEMPTIONS}" for path in stale]
    for path in of_language["java"]:
        if module_of(path) == Path():
            errors.append(f"{path}: no linter is configured for Java outside a Maven module")
    errors += run(["shellcheck", "--external-sources"], scope("shellcheck", of_language["shell"]))
    errors += run(RUFF, scope("ruff", of_language["python"]))
    errors += run(RUBOCOP, scope("rubocop", of_language["ruby"]))
    python = scope("mypy", of_language["python"])
    # One run of mypy accepts each module name only once.
    for directory in sorted({path.parent for path in python}):
        errors += run(MYPY, [path for path in python if path.parent == directory])
    console = [path for path in files if path.is_relative_to(CONSOLE)]
    return errors + check_javascript(of_language["javascript"], console, scope)


def check_javascript(scripts: list[Path], console: list[Path], scope: Scope) -> list[str]:
    """Uses the console's packages. ESLint fails for a file that its configuration omits."""
    linted = scope("eslint", scripts)
    typed = scope("tsc", [path for path in scripts if path in console])
    formatted = scope("prettier", console)
    if not (linted or typed or formatted):
        return []
    if subprocess.call([CONSOLE / "build", "install"]) != 0:
        return ["ESLint could not be installed"]
    errors = run(ESLINT, linted) + run(TSC, [CONSOLE] if typed else [])
    return errors + run([*PRETTIER, "--ignore-unknown"], formatted)


def check_format(named: list[Path], scope: Scope) -> list[str]:
    files = [path for path in named or sorted(all_files()) if path.suffix == ".java"]
    return run([".mvn/format", "check"], scope("format", files))


def linter_class_path() -> str:
    cache = ROOT / "target/tools/lint.classpath"
    pom = ROOT / ".mvn/lint/pom.xml"
    changed = max(path.stat().st_mtime for path in (pom, ROOT / "pom.xml"))
    if (
        not cache.exists()
        or cache.stat().st_mtime < changed
        or not all(map(os.path.exists, cache.read_text().split(os.pathsep)))
    ):
        options = ["-DincludeScope=runtime", f"-Dmdep.outputFile={cache}"]
        subprocess.check_call(["mvn", "-q", "-f", pom, "dependency:build-classpath", *options])
        cache.touch()
    return cache.read_text()


def java_files(named: list[Path]) -> list[Path]:
    return [path for path in select(named)[0] if path.suffix == ".java"]


def check_built(named: list[Path], scope: Scope) -> list[str]:
    """Checks all modules together, because each start of Error Prone takes seconds."""
    files = scope("javac", java_files(named))
    files = [path for path in files if path.is_relative_to(module_of(path) / "src")]
    modules = set(map(module_of, files))
    fingerprints = {module: passed.fingerprint(module, files) for module in modules}
    unchanged = {module for module in modules if passed.has_passed(module, fingerprints[module])}
    files = [path for path in files if module_of(path) not in unchanged]
    targets = sorted({module_of(path) / "target" for path in files})
    entries = [str(target / name) for target in targets for name in ("test-classes", "classes")]
    for target in targets:
        entries += (target / "test.classpath").read_text().split(os.pathsep)
    errors = check_java(files, os.pathsep.join(dict.fromkeys(entries)))
    if not errors:
        for module, fingerprint in fingerprints.items():
            passed.remember(module, fingerprint)
    return errors


def check_java(files: list[Path], class_path: str) -> list[str]:
    """Recompiles only the files to lint, so that exempt files cost no time."""
    if not files:
        return []
    main = [path for path in files if path.is_relative_to(module_of(path) / "src/main")]
    tests = [path for path in files if path not in main]
    errors = [
        f"{path}: @NullUnmarked would disable NullAway"
        for path in main
        if b"NullUnmarked" in path.read_bytes()
    ]
    java = subprocess.check_output([".mvn/java25"], text=True).strip()
    compiler = Path(java).resolve().with_name("javac")
    if not compiler.exists():
        return [f"{java} is not part of a JDK; set ENGRAM_JAVA"]
    linters = linter_class_path()
    modules = sorted(set(map(module_of, files)))
    uncompiled = [f"{module}/src/{kind}/java" for module in modules for kind in ("bench", "fuzz")]
    with tempfile.TemporaryDirectory() as output:
        javac = [str(compiler), *JAVAC_MEMORY, *JAVAC_FLAGS, "-d", output]
        javac += ["-processorpath", linters]
        javac += ["-classpath", os.pathsep.join([class_path, linters])]
        javac += ["-sourcepath", os.pathsep.join(uncompiled)]
        with ThreadPoolExecutor() as pool:
            of_main = pool.submit(run_javac, [*javac, MAIN_CHECKS], main)
            of_tests = pool.submit(run_javac, [*javac, TEST_CHECKS], tests)
        return errors + of_main.result() + of_tests.result()


def run_javac(command: list[str], files: list[Path]) -> list[str]:
    """Fails on warnings too. With -Werror, the first file with a warning hides all others."""
    if not files:
        return []
    result = subprocess.run([*command, *files], stderr=subprocess.PIPE, text=True, check=False)
    print(result.stderr, end="")
    failed = result.returncode != 0 or "warning: " in result.stderr
    return ["javac reported the problems above"] if failed else []


def module_of(path: Path) -> Path:
    """Returns the innermost Maven module that contains the file."""
    return next(parent for parent in path.parents if (parent / "pom.xml").exists())


def main(arguments: list[str]) -> int:
    os.chdir(ROOT)
    checks = {"scripts": check_scripts, "built": check_built, "format": check_format}
    check = checks.get(arguments[0]) if arguments else None
    named = [Path(name) for name in arguments[1:]]
    if check and arguments[1:] == ["--since-release"]:
        errors = check([], changes.since_release)
    elif check:
        errors = check(named, lambda _, files: files)
    elif len(arguments) in (2, 3) and arguments[0] == "java":
        module = named[0].resolve().relative_to(ROOT)
        files = [path for path in java_files([]) if module_of(path) == module]
        errors = check_java(files, "".join(arguments[2:]))
    else:
        print(__doc__, file=sys.stderr)
        return 64
    for error in errors:
        print(f"[ERROR] lint: {error}")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
