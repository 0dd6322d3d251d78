"""Generates RESULTS.md from the JSON file of one run."""

import argparse
import json
import shlex
import statistics
import textwrap
from pathlib import Path
from typing import Any

from .processes import BenchError
from .rows import ROWS

PAGE = Path(__file__).resolve().parents[1] / "RESULTS.md"
WIDTH = 160
# In CPUs. It is not lower because the kernel's work for the servers' disks counts as other load.
MAX_OTHER_LOAD = 0.2
COLUMNS = ("Work", "Engram", "Compared with", "Ratio [range]", "CPU µs/op")
INTRODUCTION = """\
`integration-tests/bench/run {arguments}` generated this page from one run of commit {engram}.

All clients and servers shared one machine: {processors} CPUs ({model}), {memory} GiB, Linux \
{kernel}. Peers: {peers}.

Each figure is the median of up to {rounds} interleaved rounds; brackets hold the range of the \
rounds. A throughput round lasts {seconds:g} s. Differences below 15 % are noise. `c` is the \
number of connections and `P` the pipeline depth. CPU time is that of all of a server's \
processes, Engram's first. See the [method](../DESIGN.md#benchmarks)."""


def publish(results: Path) -> None:
    run = json.loads(results.read_text())
    machine, sizes = run["machine"], run["sizes"]
    if run["failures"] or sizes["name"] != "full" or machine["engram"].endswith("-dirty"):
        raise BenchError("only a run of a commit, at full size and without failures, is published")
    require_quiet(run["lines"])
    machine["arguments"] = without_paths(machine["arguments"])
    introduction = INTRODUCTION.format(
        **machine,
        memory=round(machine["memory_bytes"] / 2**30),
        rounds=sizes["rounds"],
        seconds=sizes["measure_seconds"],
    )
    page = ["# Benchmark results", ""]
    for paragraph in introduction.split("\n\n"):
        page += [textwrap.fill(paragraph, WIDTH, break_on_hyphens=False), ""]
    page += [table_row(*COLUMNS), table_row(*["---"] * len(COLUMNS))]
    for row in ROWS:
        lines = [line for line in run["lines"] if line["row"] == row.name]
        if lines:
            page.append(table_row(f"**`{row.name}`: {row.title}**", *[""] * (len(COLUMNS) - 1)))
            page += [table_row(*cells(line)) for line in lines]
    PAGE.write_text("\n".join(page) + "\n")


def require_quiet(lines: list[dict[str, Any]]) -> None:
    loads: dict[str, list[float]] = {}
    for line in lines:
        for samples in line["rounds"].values():
            for sample in samples:
                if isinstance(sample, dict) and "other_load" in sample:
                    loads.setdefault(line["row"], []).append(sample["other_load"])
    medians = {row: statistics.median(samples) for row, samples in loads.items()}
    disturbed = [f"{row} ({load:.2f})" for row, load in medians.items() if load > MAX_OTHER_LOAD]
    if disturbed:
        raise BenchError(
            f"a disturbed run is not published: the median other load exceeds {MAX_OTHER_LOAD} CPUs"
            f" in {', '.join(disturbed)}"
        )


def without_paths(arguments: str) -> str:
    paths = argparse.ArgumentParser(add_help=False)
    paths.add_argument("--json")
    paths.add_argument("--dir")
    return shlex.join(paths.parse_known_args(shlex.split(arguments))[1])


def table_row(*texts: str) -> str:
    return "| " + " | ".join(texts) + " |"


def figure(value: float, unit: str) -> str:
    text = f"{float(f'{value:.3g}'):,.10g}"
    return text + unit if unit == "/s" else f"{text} {unit}".strip()


def cells(line: dict[str, Any]) -> list[str]:
    ours, peer, ratio, unit = line["ours"], line["peer"], line["ratio"], line["unit"]
    own = figure(ours["median"], unit)
    if ratio is None and ours["low"] != ours["high"]:
        own += f" [{figure(ours['low'], '')}-{figure(ours['high'], '')}]"
    cpu = line["ours_us_per_op"], line["peer_us_per_op"]
    return [
        line["work"],
        own,
        f"{line['peer_name']}: {figure(peer['median'], unit)}" if peer else "",
        "{median:.2f} [{low:.2f}-{high:.2f}]".format(**ratio) if ratio else "",
        "" if None in cpu else " / ".join(figure(each, "") for each in cpu),
    ]
