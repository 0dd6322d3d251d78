"""Which rows a resumed run keeps. MethodTest.java runs this file."""

import tempfile
import unittest
from pathlib import Path
from typing import Any

from .processes import BenchError
from .report import save
from .resumption import COMMON, sound_lines

RUN: dict[str, Any] = {"machine": dict.fromkeys(COMMON, "same"), "sizes": {"pipelines": (1, 16)}}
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
        self.assertEqual(sound_lines(self.results, RUN, ROWS), [line("quiet", 0)])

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
