"""Decides which rows of an earlier run a resumed one need not measure again."""

import json
import subprocess
from pathlib import Path
from typing import Any

from .disturbance import disturbances
from .processes import BenchError
from .servers import ROOT

# The published page states these once for all rows.
COMMON = ("processors", "model", "memory_bytes", "kernel", "peers")
# Git's pathspecs of the files that cannot affect a result. The suite's own scripts can, because
# they set the servers' flags and the loads.
NOT_MEASURED = (":!*.md", ":!*/src/test/*", ":!integration-tests/release.json")


def same_programs(earlier: str, commit: str) -> bool:
    """Whether two commits build the same programs. Git rejects a name that ends in `-dirty`."""
    diff = ["git", "diff", "--quiet", "--end-of-options", earlier, commit, "--", *NOT_MEASURED]
    return earlier == commit or subprocess.run(diff, cwd=ROOT, capture_output=True).returncode == 0


def sound_lines(results: Path, run: dict[str, Any], rows: set[str]) -> list[dict[str, Any]]:
    """Returns the lines of the undisturbed rows in a file, which must match the new run."""
    if not results.exists():
        return []
    try:
        earlier = json.loads(results.read_text())
        commit = earlier["machine"]["engram"]
        other = [] if same_programs(commit, run["machine"]["engram"]) else ["engram"]
        other += [key for key in COMMON if earlier["machine"][key] != run["machine"][key]]
        other += [] if earlier["sizes"] == json.loads(json.dumps(run["sizes"])) else ["sizes"]
        other += [] if {line["row"] for line in earlier["lines"]} <= rows else ["rows"]
        disturbed = {line["row"] for line in earlier["lines"] if disturbances(line)}
    except (ValueError, KeyError, TypeError) as error:
        raise BenchError(f"{results} is no run of these benchmarks ({error})") from error
    if other:
        raise BenchError(f"the run in {results} differs from this one in: {', '.join(other)}")
    return [{"commit": commit, **line} for line in earlier["lines"] if line["row"] not in disturbed]
