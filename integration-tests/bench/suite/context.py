"""What a row gets: sizes, directories, servers that are stopped whatever happens."""

import contextlib
import shutil
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from statistics import median
from typing import TypeVar

from . import warmup
from .clients import Load, Sample
from .floor import Floor
from .lines import Line, Target
from .processes import BenchError
from .rounds import FLOOR, Rounds, Side, order, steady
from .servers import Server
from .sizes import Sizes

TMPFS = Path("/dev/shm")
# The log of a node is not cut, so the longest row fills so much of it.
TMPFS_FREE_BYTES = 8 << 30
MAX_FLOOR_SECONDS = 3.0

S = TypeVar("S", bound=Server)
T = TypeVar("T")
U = TypeVar("U")


class Context(contextlib.ExitStack):
    """Of one start of a row; leaving it stops its servers and removes its directories."""

    def __init__(self, row: str, sizes: Sizes, disk: Path, keep: bool) -> None:
        super().__init__()
        self.row = row
        self.sizes = sizes
        # Whether servers may take snapshots and rewrite their logs while they are measured.
        self.compaction = False
        self._disk = disk
        self._keep = keep
        self._in_memory = False
        self._floor: Floor | None = None
        self._prepared: set[Server] = set()
        self._record_pieces: dict[Server, list[warmup.Piece]] = {}

    def say(self, text: str) -> None:
        print(f"  {self.row}: {text}", file=sys.stderr, flush=True)

    def disk(self) -> Path:
        """A new directory on the disk that is measured."""
        self._disk.mkdir(parents=True, exist_ok=True)
        return self._temporary(self._disk)

    def tmpfs(self) -> Path:
        """A new directory in memory. The row's floor then writes to memory too."""
        if not TMPFS.is_dir():
            raise BenchError(f"{TMPFS} is missing: a tmpfs is needed")
        if not self.sizes.tiny and shutil.disk_usage(TMPFS).free < TMPFS_FREE_BYTES:
            raise BenchError(f"{TMPFS} has less than {TMPFS_FREE_BYTES >> 30} GiB free")
        self._in_memory = True
        return self._temporary(TMPFS)

    def _temporary(self, parent: Path) -> Path:
        path = Path(tempfile.mkdtemp(prefix=f"engram-bench-{self.row}-", dir=parent))
        if not self._keep:
            self.callback(shutil.rmtree, path, ignore_errors=True)
        return path

    def run_server(self, make: Callable[[], S]) -> S:
        server = make()
        self.callback(server.stop)
        return server

    def floor(self, copies: int, round_trip_seconds: float = 0.0) -> Floor:
        """The row's floor, which the first call starts."""
        if self._floor is None:
            directory = self.tmpfs() if self._in_memory else self.disk()
            self._floor = self.run_server(lambda: Floor(directory, copies, round_trip_seconds))
        return self._floor

    def interleave(self, sides: list[U], measure: Callable[[U], T]) -> list[list[T]]:
        """Measures each side once per round, in an order that changes; per side its rounds."""
        results: list[list[T]] = [[] for _ in sides]
        for number in range(self.sizes.rounds):
            for place in order(len(sides), number):
                results[place].append(measure(sides[place]))
        return results

    def prepare(self, server: Server) -> None:
        if server not in self._prepared and not self.compaction:
            self._prepared.add(server)
            server.stop_compaction()

    def write_records(self, server: Server) -> list[warmup.Piece]:
        """Warms up a server's write path once, and returns how that went."""
        if server not in self._record_pieces:
            self.prepare(server)
            pieces = self._record_pieces[server] = warmup.write_records(server, self.sizes)
            self.say(f"{server.log_records():,} log records in {pieces[-1].seconds:.0f} s")
        return self._record_pieces[server]

    def warm_up(self, server: Server, load: Load) -> list[str]:
        """Returns the reasons why the server is still cold."""
        origin = server.origin
        self.prepare(origin)
        logs = load.writes and origin.compiles
        if logs:
            self.write_records(origin)
        stable = warmup.stabilize(server, load.for_warm_up(), self.sizes)
        reasons = [] if stable else ["unstable CPU time"]
        if logs and origin.log_records() < self.sizes.warm_up_records:
            reasons.append("too few records")
        return reasons

    def capacity(self, server: Server, load: Load) -> float:
        """The rate of a closed loop, of which an open loop then offers a share."""
        self.warm_up(server, load)
        (samples,) = self.interleave([load], lambda _: load.run(server, self.sizes.measure_seconds))
        rate = median(sample.rate for sample in samples)
        self.say(f"{server.name}: capacity {rate:,.0f}/s")
        return rate

    def measure(self, sides: list[Side], seconds: float = 0.0, rounds: int = 0) -> Rounds:
        """Warms each side up, then measures all in turns, a write load beside its floor."""
        first = sides[0]
        seconds, rounds = seconds or self.sizes.measure_seconds, rounds or self.sizes.rounds
        if first.load.writes:
            origin = first.server.origin
            floor = self.floor(origin.copies, origin.round_trip_seconds)
            sides = [*sides, Side(floor, first.load.as_a(Load))]
        if len({side.name for side in sides}) < len(sides):
            raise BenchError("two sides have the same name")
        # Engram comes last, so that its compilers do not resume in the first round.
        cold = {reason for side in sides[::-1] for reason in self.warm_up(side.server, side.load)}
        taken: list[dict[str, Sample]] = []
        kept: list[int] = []
        while len(kept) < rounds and len(taken) < self.sizes.attempts_per_round * rounds:
            taken.append(_round(sides, len(taken), seconds))
            kept = steady([each[FLOOR].rate if FLOOR in each else 0.0 for each in taken])
        result = Rounds(
            self.row,
            first.load.label(),
            {side.name: [taken[number][side.name] for number in kept] for side in sides},
            sorted(cold),
            discarded=len(taken) - len(kept),
            missing=max(0, rounds - len(kept)),
        )
        self._report(result)
        return result

    def _report(self, result: Rounds) -> None:
        rates = ", ".join(
            f"{name} {median(sample.rate for sample in samples):,.0f}/s"
            for name, samples in result.samples.items()
        )
        other = median(sample.other_load for each in result.samples.values() for sample in each)
        self.say(f"{result.work}: {rates} ({result.discarded} discarded, other load {other:.2f})")

    def throughput(self, ours: Side, peer: Side, target: Target | None = None) -> list[Line]:
        """Requests per second against the peer's, and for writes first against the floor's."""
        return self.measure([ours, peer]).lines(peer.name, target=target)


def _round(sides: list[Side], number: int, seconds: float) -> dict[str, Sample]:
    samples = {}
    for place in order(len(sides), number):
        side = sides[place]
        length = min(seconds, MAX_FLOOR_SECONDS) if side.name == FLOOR else seconds
        samples[side.name] = side.load.run(side.server, length)
    return samples
