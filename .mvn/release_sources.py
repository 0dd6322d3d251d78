"""Which test sources a test class reaches, judged by the names in them, so it needs no build."""

from __future__ import annotations

import io
import re
import subprocess
import tarfile
from collections import defaultdict
from functools import cache

PACKAGE = re.compile(r"^package ([\w.]+);", re.MULTILINE)
# The formatter indents all other declarations.
TOP_LEVEL_TYPE = re.compile(r"^(?:[\w@-]+ )*(?:class|enum|record|@?interface) (\w+)", re.MULTILINE)
# A test that reads a clock may check a time limit.
ISOLATED = re.compile(r"@Isolated|nanoTime|currentTimeMillis|Instant\.now|assertTimeout")


def is_test_source(file: str) -> bool:
    return "/src/test/java/" in file and file.endswith(".java")


class TestSources:
    """A mention in a comment or a string counts too, which can only repeat a test needlessly."""

    def __init__(self, commit: str) -> None:
        self._texts: dict[str, str] = {}
        archive = subprocess.check_output(["git", "archive", commit])
        with tarfile.open(fileobj=io.BytesIO(archive)) as tar:
            for member in tar:
                if is_test_source(member.name) and (content := tar.extractfile(member)):
                    self._texts[member.name] = content.read().decode(errors="replace")
        # The package and file of each type, by its simple name.
        self._types: dict[str, list[tuple[str, str]]] = defaultdict(list)
        for file, text in self._texts.items():
            for name in TOP_LEVEL_TYPE.findall(text):
                self._types[name].append((self._package(file), file))
        self._mentioned = cache(self._find_mentioned)

    def reached(self, class_name: str) -> set[str]:
        """Returns the class's own file and all that it uses, or nothing if it does not exist."""
        found = self._declaring(class_name)
        unread = list(found)
        while unread:
            more = self._mentioned(unread.pop()) - found
            found |= more
            unread += more
        return found

    def is_isolated(self, class_name: str) -> bool:
        return any(ISOLATED.search(self._texts[file]) for file in self._declaring(class_name))

    def _declaring(self, class_name: str) -> set[str]:
        package, _, name = class_name.partition("$")[0].rpartition(".")
        return {file for its_package, file in self._types[name] if its_package == package}

    def _package(self, file: str) -> str:
        return "".join(PACKAGE.findall(self._texts[file])[:1])

    def _find_mentioned(self, file: str) -> set[str]:
        """TidyTest forbids imports of whole packages."""
        own, text = self._package(file), self._texts[file]
        unwrapped = "".join(text.split())
        return {
            other
            for name in self._types.keys() & re.findall(r"\w+", text)
            for package, other in self._types[name]
            if package == own or f"{package}.{name}" in unwrapped
        }
