"""The method, on servers whose samples the test dictates. MethodTest.java runs this file."""

import itertools
import unittest
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest.mock import patch

from . import warmup
from .clients import GET, SET, Load, Sample
from .context import Context
from .lines import Line, Spread, Target
from .rounds import FLOOR, Rounds, Side, order
from .servers import Server
from .sizes import FULL, Sizes
from .threads import COMPILERS


def sample(rate: float = 1, cost: float = 1, compiling: float = 0) -> Sample:
    return Sample(rate, 0, 0, cost, 0, 0, {COMPILERS: compiling})


class Scripted(Server):
    """Has the given rates, and then the last one for ever. Each run logs 10,000 records."""

    def __init__(self, name: str, *rates: float, compiles: bool = False) -> None:
        self.name, self.compiles, self.runs = name, compiles, 0
        self._rates = itertools.chain(rates, itertools.repeat(rates[-1]))

    def next_sample(self) -> Sample:
        self.runs += 1
        return sample(next(self._rates))

    def log_records(self) -> int:
        return 10_000 * self.runs


def measure(ours: Scripted, load: Load, floor: Scripted, sizes: Sizes = FULL) -> Rounds:
    with (
        patch.object(Load, "run", lambda _load, server, _seconds: server.next_sample()),
        patch.object(Context, "floor", return_value=floor),
        patch.object(Context, "say"),
    ):
        return Context("row", sizes, Path(), False).measure([Side(ours, load)])


def summary(ours: list[float], **peers: list[float]) -> dict[str, Any]:
    return Line("row", "work", "/s", ours, peers, Target(1)).summary()


class RoundsTest(unittest.TestCase):
    def test_each_side_precedes_each_other_equally_often(self) -> None:
        orders = [order(3, number) for number in range(6)]
        self.assertEqual(sorted(map(tuple, orders)), list(itertools.permutations(range(3))))

    def test_a_round_with_a_deviating_floor_is_discarded_and_repeated(self) -> None:
        # The first rate of each is that of its warm-up.
        floor = Scripted(FLOOR, 0, 100, 79, 100, 121, 119, 81, 100)
        rounds = measure(Scripted("engram", *range(8)), SET, floor)
        self.assertEqual([each.rate for each in rounds.ours], [1, 3, 5, 6, 7])
        self.assertEqual((rounds.discarded, rounds.missing), (2, 0))

    def test_a_floor_that_never_settles_leaves_rounds_missing(self) -> None:
        floor = Scripted(FLOOR, *(2**power for power in range(20)))
        (line,) = measure(Scripted("engram", 1), SET, floor).over_floor()
        self.assertEqual((line.discarded, line.missing), (14, 4))

    def test_reads_have_no_floor(self) -> None:
        floor = Scripted(FLOOR, 1)
        rounds = measure(Scripted("engram", 1), GET, floor)
        self.assertEqual((len(rounds.ours), floor.runs, rounds.over_floor()), (5, 0, []))


class WarmUpTest(unittest.TestCase):
    def test_writes_are_measured_after_the_records_and_a_stable_cost(self) -> None:
        rounds = measure(Scripted("engram", *range(30), compiles=True), SET, Scripted(FLOOR, 1))
        self.assertEqual((rounds.ours[0].rate, rounds.cold), (10 + 6, []))

    def test_a_warm_up_that_runs_out_of_time_is_reported(self) -> None:
        sizes = replace(FULL, max_record_seconds=0, warm_up_seconds=-1)
        rounds = measure(Scripted("engram", 1, compiles=True), SET, Scripted(FLOOR, 1), sizes)
        self.assertEqual(rounds.against().cold, ["too few records", "unstable CPU time"])

    def test_a_cost_is_stable_only_if_it_is_level_and_little_is_compiled(self) -> None:
        def stable(costs: Iterable[float], compiling: float = 0) -> bool:
            return warmup.is_stable([sample(cost=cost, compiling=compiling) for cost in costs])

        self.assertTrue(stable([900, 100, 101, 99, 97, 300, 96]))
        self.assertFalse(stable(range(100, 88, -2)))
        self.assertFalse(stable([100] * 6, compiling=0.3))


class StatisticsTest(unittest.TestCase):
    def test_the_interval_of_15_rounds_is_from_the_fourth_to_the_twelfth(self) -> None:
        self.assertEqual(Spread.of([*range(15, 0, -1)]), Spread(8, 4, 12))
        self.assertEqual(Spread.of([*range(1, 9)]), Spread(4.5, 1, 8))

    def test_ratios_are_paired(self) -> None:
        line = summary([10, 20, 90], redis=[5, 40, 45])
        self.assertEqual((line["ratio"]["median"], line["met"]), (2, True))

    def test_the_faster_peer_is_chosen_over_all_starts(self) -> None:
        first = Line("row", "at {:g}", "/s", [1], {"redis": [9], "valkey": [4]}, conditions=[2])
        for condition in (3, 7):
            first.add(
                replace(
                    first, ours=[2], peers={"redis": [1], "valkey": [4]}, conditions=[condition]
                )
            )
        line = first.summary()
        self.assertEqual((line["peer_name"], line["ratio"]["median"]), ("valkey", 0.5))
        self.assertEqual(line["work"], "at 3")
