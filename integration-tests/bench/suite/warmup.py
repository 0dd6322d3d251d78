"""Warm-up by work: first a number of log records, then until an operation's cost is stable."""

import time
from dataclasses import dataclass, replace
from statistics import median

from .clients import SET, Load, Sample
from .servers import Server
from .sizes import Sizes
from .threads import COMPILERS

# Pipelines and many connections would put more writes into each record.
RECORD_LOAD = replace(SET, connections=1)
# The cost is stable if the medians of the last two groups of so many pieces agree.
GROUP_PIECES = 3
TOLERANCE = 0.05


@dataclass(frozen=True)
class Piece:
    """A part of the warm-up, and when it ended."""

    seconds: float
    sample: Sample


def write_records(server: Server, sizes: Sizes) -> list[Piece]:
    """The JVM compiles what runs once per log record only after tens of thousands of records."""
    began = time.monotonic()
    pieces: list[Piece] = []
    while not pieces or (
        server.log_records() < sizes.warm_up_records
        and pieces[-1].seconds < sizes.max_record_seconds
    ):
        sample = RECORD_LOAD.run(server, 2 * sizes.measure_seconds)
        pieces.append(Piece(time.monotonic() - began, sample))
    return pieces


def is_stable(samples: list[Sample]) -> bool:
    """Compilers that are evenly busy also give an even cost, so they must be nearly idle too."""
    if len(samples) < 2 * GROUP_PIECES:
        return False
    earlier, last = samples[-2 * GROUP_PIECES : -GROUP_PIECES], samples[-GROUP_PIECES:]
    before, now = (median(each.server_us_per_op for each in group) for group in (earlier, last))
    compiling = median(each.profile.get(COMPILERS, 0.0) for each in last)
    return abs(now - before) <= TOLERANCE * before and compiling <= TOLERANCE


def await_compilers(server: Server, loads: list[Load], sizes: Sizes) -> None:
    """Runs the loads in turns until the compilers are nearly idle under each, or the time ends."""
    deadline = time.monotonic() + sizes.max_record_seconds
    while time.monotonic() < deadline:
        samples = [load.run(server, 6 * sizes.measure_seconds) for load in loads]
        if all(each.profile.get(COMPILERS, 0.0) <= TOLERANCE for each in samples):
            return


def stabilize(server: Server, load: Load, sizes: Sizes) -> bool:
    """Runs the load until its cost is stable; returns False if the time ends first."""
    deadline = time.monotonic() + sizes.warm_up_seconds
    samples = [load.run(server, sizes.measure_seconds)]
    while server.compiles and not is_stable(samples):
        if time.monotonic() > deadline:
            return False
        samples.append(load.run(server, sizes.measure_seconds))
    return True
