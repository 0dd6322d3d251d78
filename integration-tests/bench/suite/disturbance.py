"""Tells from a line of the JSON file whether something else affected its measurement."""

from statistics import median
from typing import Any

# In CPUs.
MAX_OTHER_LOAD = 0.2


def disturbances(line: dict[str, Any]) -> list[str]:
    loads = [
        sample["other_load"]
        for samples in line["rounds"].values()
        for sample in samples
        if isinstance(sample, dict) and "other_load" in sample
    ]
    problems = []
    if loads and median(loads) > MAX_OTHER_LOAD:
        problems.append(f"other load of {median(loads):.2f} CPUs")
    if line["missing"]:
        problems.append(f"unsteady floor, rounds missing: {line['missing']}")
    return problems
