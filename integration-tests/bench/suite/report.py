"""The table for people and the JSON for programs."""

import dataclasses
import json
import os
import platform
import re
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any

from .disturbance import disturbances
from .lines import Line
from .servers import launcher


def _figure(value: float, unit: str) -> str:
    if unit == "/s":
        return f"{value:,.0f}/s"
    return f"{value:,.3g} {unit}" if value < 1_000 else f"{value:,.0f} {unit}"


def _ratio(ratio: dict[str, float] | None) -> str:
    if ratio is None:
        return ""
    places = 4 if 0 < ratio["median"] < 0.1 else 2
    return "{median:.{0}f} [{low:.{0}f}-{high:.{0}f}]".format(places, **ratio)


def _ours(line: dict[str, Any]) -> str:
    text = _figure(line["ours"]["median"], line["unit"])
    if line["ratio"] is None:
        low, high = (_figure(line["ours"][end], "").strip() for end in ("low", "high"))
        text += f" [{low}-{high}]"
    return text


def _cpu(line: dict[str, Any]) -> str:
    cpu = line["ours_us_per_op"], line["peer_us_per_op"]
    return "" if None in cpu else "{:.1f} / {:.1f}".format(*cpu)


def _remarks(line: dict[str, Any]) -> str:
    remarks = [f"cold: {', '.join(line['cold'])}"] if line["cold"] else []
    return "; ".join(remarks + disturbances(line))


def table(lines: list[dict[str, Any]]) -> str:
    heads = ["row", "work", "engram", "peer", "", "ratio [95 %]", "target", "met", "CPU us/op", ""]
    cells = [heads]
    for line in lines:
        cells.append(
            [
                line["row"],
                line["work"],
                _ours(line),
                line["peer_name"],
                "" if line["peer"] is None else _figure(line["peer"]["median"], line["unit"]),
                _ratio(line["ratio"]),
                line["target"],
                {True: "yes", False: "NO", None: ""}[line["met"]],
                _cpu(line),
                _remarks(line),
            ]
        )
    widths = [max(len(row[column]) for row in cells) for column in range(len(heads))]
    return "\n".join(
        "  ".join(cell.ljust(width) for cell, width in zip(row, widths)).rstrip() for row in cells
    )


def _checkout() -> Path:
    """That of the measured servers, which ENGRAM_LAUNCHER may name."""
    return Path(launcher()).resolve().parent


def _output(*command: str) -> str:
    try:
        done = subprocess.run(command, capture_output=True, text=True, cwd=_checkout())
        return done.stdout.strip().split("\n")[0]
    except OSError:
        return ""


def _version(program: str) -> str:
    flag = "-V" if program == "nutcracker" else "--version"
    done = subprocess.run([program, flag], capture_output=True, text=True)
    found = re.search(r"\d+\.\d+\.\d+", done.stdout + done.stderr)
    return f"{program} {found[0] if found else 'of unknown version'}"


def machine(peers: list[str]) -> dict[str, object]:
    """What the figures were measured on."""
    model = [
        line.split(":", 1)[1].strip()
        for line in Path("/proc/cpuinfo").read_text().splitlines()
        if line.startswith("model name")
    ]
    return {
        "processors": os.cpu_count(),
        "model": model[0] if model else "",
        "memory_bytes": os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES"),
        "kernel": platform.release(),
        "load_average": os.getloadavg(),
        "engram": _output("git", "describe", "--always", "--dirty"),
        "arguments": shlex.join(sys.argv[1:]),
        "peers": ", ".join(_version(peer) for peer in peers),
        "start_archives": [
            path.name
            for path in (_checkout() / "node" / "target").iterdir()
            if path.suffix in (".jsa", ".aot")
        ],
    }


def plain(lines: list[Line]) -> list[dict[str, Any]]:
    """The lines as dictionaries, lists and numbers."""
    return json.loads(json.dumps([line.summary() for line in lines], default=dataclasses.asdict))


def save(path: Path, run: dict[str, Any]) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps(run, indent=1) + "\n")
