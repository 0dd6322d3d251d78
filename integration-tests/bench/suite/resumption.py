"""Decides which rows of an earlier run a resumed one need not measure again."""

import json
from pathlib import Path
from typing import Any

from .disturbance import disturbances
from .processes import BenchError

# The published page states these once for all rows.
COMMON = ("engram", "processors", "model", "memory_bytes", "kernel", "peers")


def sound_lines(results: Path, run: dict[str, Any], rows: set[str]) -> list[dict[str, Any]]:
    """Returns the lines of the undisturbed rows in a file, which must match the new run."""
    if not results.exists():
        return []
    try:
        earlier = json.loads(results.read_text())
        other = [key for key in COMMON if earlier["machine"][key] != run["machine"][key]]
        other += [] if earlier["sizes"] == json.loads(json.dumps(run["sizes"])) else ["sizes"]
        other += [] if {line["row"] for line in earlier["lines"]} <= rows else ["rows"]
        disturbed = {line["row"] for line in earlier["lines"] if disturbances(line)}
    except (ValueError, KeyError, TypeError) as error:
        raise BenchError(f"{results} is no run of these benchmarks ({error})") from error
    if other:
        raise BenchError(f"the run in {results} differs from this one in: {', '.join(other)}")
    return [line for line in earlier["lines"] if line["row"] not in disturbed]
