"""Generates RESULTS.md from the JSON file of one run."""

import json
import textwrap
from pathlib import Path
from typing import Any

from .processes import BenchError
from .rows import ROWS

PAGE = Path(__file__).resolve().parents[1] / "RESULTS.md"
WIDTH = 160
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
