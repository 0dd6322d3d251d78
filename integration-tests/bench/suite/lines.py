"""A line of the result: one figure of Engram, its peer's, and what was asked for."""

import math
from dataclasses import asdict, dataclass, field
from statistics import median
from typing import Any

from .processes import BenchError

OURS = "ours"
CONFIDENCE = 0.95


@dataclass(frozen=True)
class Target:
    """What a line must show, as a ratio to the peer or as a figure of its own."""

    limit: float
    at_least: bool = True
    of_ratio: bool = True

    def met(self, value: float) -> bool:
        return value >= self.limit if self.at_least else value <= self.limit

    def __str__(self) -> str:
        sign = "≥" if self.at_least else "≤"
        return f"{sign} {self.limit:g}" + (" ×" if self.of_ratio else "")


@dataclass
class Spread:
    """A median and its confidence interval."""

    median: float
    low: float
    high: float

    @staticmethod
    def of(values: list[float]) -> "Spread":
        """The interval of the sign test, which assumes no distribution.

        Up to eight values, it is their range.
        """
        ordered, count = sorted(values), len(values)
        outside = 0
        while 2 * _at_most(outside + 1, count) <= 1 - CONFIDENCE:
            outside += 1
        return Spread(median(ordered), ordered[outside], ordered[-1 - outside])


def _at_most(heads: int, tosses: int) -> float:
    return sum(math.comb(tosses, each) for each in range(heads + 1)) / (1 << tosses)


@dataclass
class Line:
    row: str
    # With `conditions`, a format for their median.
    work: str
    unit: str
    # One figure per round.
    ours: list[float]
    # The same rounds of each peer. The line names the one with the highest median.
    peers: dict[str, list[float]] = field(default_factory=dict)
    target: Target | None = None
    # What each start has measured or chosen for the work, such as the offered rate.
    conditions: list[float] = field(default_factory=list)
    # See Rounds for these three.
    cold: list[str] = field(default_factory=list)
    discarded: int = 0
    missing: int = 0
    # Everything that was measured, for the JSON.
    rounds: dict[str, list[Any]] = field(default_factory=dict)

    def add(self, other: "Line") -> None:
        """Takes in the same line of another start."""
        if (self.work, self.peers.keys()) != (other.work, other.peers.keys()):
            raise BenchError(f"the starts measured different work: {self.work}; {other.work}")
        self.ours = self.ours + other.ours
        self.peers = {name: own + other.peers[name] for name, own in self.peers.items()}
        self.rounds = {name: own + other.rounds[name] for name, own in self.rounds.items()}
        self.conditions = self.conditions + other.conditions
        self.cold = sorted({*self.cold, *other.cold})
        self.discarded += other.discarded
        self.missing += other.missing

    def summary(self) -> dict[str, Any]:
        """The line as the JSON file has it."""
        name = max(self.peers, key=lambda each: median(self.peers[each]), default="")
        theirs = self.peers.get(name, [])
        ratios = [a / b for a, b in zip(self.ours, theirs) if b]
        judged = ratios if self.target is not None and self.target.of_ratio else self.ours
        return {
            "row": self.row,
            "work": self.work.format(median(self.conditions)) if self.conditions else self.work,
            "unit": self.unit,
            "ours": asdict(Spread.of(self.ours)),
            "peer_name": name,
            "peer": asdict(Spread.of(theirs)) if theirs else None,
            "ratio": asdict(Spread.of(ratios)) if ratios else None,
            "target": str(self.target or ""),
            "met": self.target.met(median(judged)) if self.target and judged else None,
            "ours_us_per_op": self._us_per_op(OURS),
            "peer_us_per_op": self._us_per_op(name),
            "cold": self.cold,
            "discarded": self.discarded,
            "missing": self.missing,
            "rounds": self.rounds,
        }

    def _us_per_op(self, name: str) -> float | None:
        samples = [each for each in self.rounds.get(name, []) if hasattr(each, "server_us_per_op")]
        return median(each.server_us_per_op for each in samples) if samples else None


def compare(
    row: str,
    work: str,
    unit: str,
    ours: list[float],
    peer_name: str,
    peer: list[float],
    target: Target | None = None,
) -> Line:
    """A line of two servers that were measured in turns."""
    return Line(row, work, unit, ours, {peer_name: peer}, target)


def alone(row: str, work: str, unit: str, ours: list[float], target: Target | None = None) -> Line:
    """A line without a peer."""
    return Line(row, work, unit, ours, target=target)
