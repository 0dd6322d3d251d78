"""Generates RESULTS.md from the JSON file of one run."""

import argparse
import json
import shlex
import textwrap
from dataclasses import asdict
from pathlib import Path
from typing import Any

from .disturbance import disturbances
from .processes import BenchError
from .rows import ROWS
from .sizes import FULL

PAGE = Path(__file__).resolve().parents[1] / "RESULTS.md"
WIDTH = 160
COLUMNS = ("Work", "Engram", "Compared with", "Ratio [95 %]", "CPU µs/op")
INTRODUCTION = """\
`integration-tests/bench/run {arguments}` generated this page from commit {engram}.

All clients and servers shared one machine: {processors} CPUs ({model}), {memory} GiB, Linux \
{kernel}. Peers: {peers}.

A ratio is the median of paired rounds, and brackets hold its 95 % confidence interval. Throughput \
has {rounds} rounds of {seconds:g} s on each of {starts} fresh starts. The floor is the least that \
processes which only append and sync can do. A line marked cold did not finish its warm-up. `c` is \
the number of connections and `P` the pipeline depth. CPU time is that of all of a server's \
processes, Engram's first. See the [method](../../docs/reference/benchmarks.md#method)."""


def publish(results: Path) -> None:
    run = json.loads(results.read_text())
    machine, sizes = run["machine"], run["sizes"]
    require_sound(run)
    machine["arguments"] = without_paths(machine["arguments"])
    introduction = INTRODUCTION.format(
        **machine,
        memory=round(machine["memory_bytes"] / 2**30),
        starts=sizes["starts"],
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
            title = f"**`{row.name}`: {row.title}**"
            commit = lines[0].get("commit", machine["engram"])
            if commit != machine["engram"]:
                title += f" (commit {commit}, same server)"
            page.append(table_row(title, *[""] * (len(COLUMNS) - 1)))
            page += [table_row(*cells(line)) for line in lines]
    PAGE.write_text("\n".join(page) + "\n")


def require_sound(run: dict[str, Any]) -> None:
    if run["sizes"] != json.loads(json.dumps(asdict(FULL))):
        raise BenchError("only a run at full size is published, with all its rounds and starts")
    if run["failures"] or not run["finished"]:
        raise BenchError("a run with failed or unfinished rows is not published")
    if not run["machine"]["engram"] or run["machine"]["engram"].endswith("-dirty"):
        raise BenchError("only a run of a commit is published")
    problems = [
        f"  {line['row']}, {line['work']}: {problem}"
        for line in run["lines"]
        for problem in disturbances(line)
    ]
    if problems:
        raise BenchError("\n".join(["a disturbed run is not published:", *dict.fromkeys(problems)]))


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
        line["work"] + (" (cold)" if line["cold"] else ""),
        own,
        f"{line['peer_name']}: {figure(peer['median'], unit)}" if peer else "",
        "{median:.2f} [{low:.2f}-{high:.2f}]".format(**ratio) if ratio else "",
        "" if None in cpu else " / ".join(figure(each, "") for each in cpu),
    ]
