"""Which rows a resumed run keeps. MethodTest.java runs this file."""

import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any
from unittest.mock import patch

from . import resumption
from .processes import BenchError
from .report import save
from .resumption import COMMON, same_programs, sound_lines

MACHINE = dict.fromkeys(("engram", *COMMON), "same")
RUN: dict[str, Any] = {"machine": MACHINE, "sizes": {"pipelines": (1, 16)}}
ROWS = {"quiet", "disturbed", "missing"}


def line(row: str, other_load: float) -> dict[str, Any]:
    return {"row": row, "missing": 0, "rounds": {"ours": [{"other_load": other_load}]}}


class ResumptionTest(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.results = Path(directory.name) / "run.json"
        lines = [line("quiet", 0), line("disturbed", 0), line("disturbed", 1)]
        save(self.results, {**RUN, "lines": lines})

    def test_one_disturbed_line_drops_its_row(self) -> None:
        kept = {**line("quiet", 0), "commit": "same"}
        self.assertEqual(sound_lines(self.results, RUN, ROWS), [kept])

    def test_a_row_keeps_the_commit_that_measured_it(self) -> None:
        kept = {**line("quiet", 0), "commit": "first"}
        save(self.results, {**RUN, "lines": [kept]})
        self.assertEqual(sound_lines(self.results, RUN, ROWS), [kept])

    def test_another_commit_must_build_the_same_programs(self) -> None:
        root = self.results.parent

        def git(*arguments: str) -> str:
            return subprocess.check_output(["git", *arguments], cwd=root, text=True).strip()

        git("init", "-q")
        for name, same in (
            ("docs/sizing.md", True),
            ("node/core/src/test/java/ShardTest.java", True),
            ("integration-tests/bench/suite/rows/quorum.py", False),
            ("integration-tests/bench/suite/warmup.py", False),
            ("node/core/src/main/java/Shard.java", False),
            ("integration-tests/src/main/java/LoadMain.java", False),
            ("integration-tests/bench/floor.c", False),
            ("engram", False),
        ):
            before = git("write-tree")
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text("changed")
            git("add", name)
            with patch.object(resumption, "ROOT", root):
                self.assertEqual(same_programs(before, git("write-tree")), same, name)
                self.assertFalse(same_programs(f"{before}-dirty", before))

    def test_a_first_run_keeps_nothing(self) -> None:
        self.results.unlink()
        self.assertEqual(sound_lines(self.results, RUN, ROWS), [])

    def test_another_run_is_refused(self) -> None:
        other = {"machine": {**RUN["machine"], "engram": "other"}, "sizes": {}}
        with self.assertRaisesRegex(BenchError, "in: engram, sizes, rows$"):
            sound_lines(self.results, other, {"quiet"})

    def test_a_damaged_file_is_refused(self) -> None:
        self.results.write_text("{")
        with self.assertRaisesRegex(BenchError, "is no run"):
            sound_lines(self.results, RUN, ROWS)
