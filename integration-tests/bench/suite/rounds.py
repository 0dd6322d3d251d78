"""The rounds of one load on several servers, and the lines that follow from them."""

from collections.abc import Callable
from dataclasses import dataclass, field
from statistics import median, median_low

from .clients import Load, Sample
from .lines import OURS, Line, Target
from .servers import Server

FLOOR = "floor"
MAX_FLOOR_DEVIATION = 0.2


@dataclass
class Side:
    """A server and the load that it gets."""

    server: Server
    load: Load
    # By default the server's.
    name: str = ""

    def __post_init__(self) -> None:
        self.name = self.name or self.server.name


def order(count: int, number: int) -> list[int]:
    """The order of `count` sides in a round. Every second round reverses the previous one."""
    places = [(number // 2 + step) % count for step in range(count)]
    return places[::-1] if number % 2 else places


def steady(floor_rates: list[float]) -> list[int]:
    """The rounds in which the floor was close to its median."""
    usual = median_low(floor_rates)
    limit = MAX_FLOOR_DEVIATION * usual
    return [number for number, rate in enumerate(floor_rates) if abs(rate - usual) <= limit]


def rate(sample: Sample) -> float:
    return sample.rate


@dataclass
class Rounds:
    row: str
    work: str
    # By the name of the side. The first is the one that the row is about.
    samples: dict[str, list[Sample]]
    # Why Engram was not warm.
    cold: list[str] = field(default_factory=list)
    # Rounds that were dropped because of the floor, and those of them that were not made up for.
    discarded: int = 0
    missing: int = 0

    @property
    def ours(self) -> list[Sample]:
        return next(iter(self.samples.values()))

    def median_rate(self) -> float:
        return median(map(rate, self.ours))

    def against(
        self,
        *peers: str,
        target: Target | None = None,
        work: str = "",
        side: str = "",
        unit: str = "/s",
        figure: Callable[[Sample], float] = rate,
    ) -> Line:
        """A line of the first side, or of `side`, against the fastest of `peers`."""
        chosen = {OURS: self.samples[side] if side else self.ours}
        chosen |= {name: self.samples[name] for name in peers}
        figures = {name: [figure(each) for each in samples] for name, samples in chosen.items()}
        line = Line(self.row, work or self.work, unit, figures.pop(OURS), figures, target)
        line.rounds = dict(chosen)
        line.cold, line.discarded, line.missing = self.cold, self.discarded, self.missing
        return line

    def over_floor(self, target: Target | None = None) -> list[Line]:
        """The line against the floor. A load of reads has none."""
        return [self.against(FLOOR, target=target)] if FLOOR in self.samples else []

    def lines(self, *peers: str, target: Target | None = None) -> list[Line]:
        return [*self.over_floor(), self.against(*peers, target=target)]
