"""Time series, sketches, arrays and vector sets, against plain GET and SET on the same node."""

import random
import struct
from dataclasses import dataclass, replace
from statistics import median

from ..clients import GET, SET, Load, Sample, fill_strings
from ..context import Context
from ..lines import Line, Target, alone, compare
from ..recorded import ask_all, recorded_load, request
from ..resp import info
from ..rounds import Side
from ..servers import EngramNode, Server
from ..sizes import HEAP
from .documents import cpu

Series = list[tuple[int, float]]

PIPELINE = 16
KEYS, VALUE_BYTES = 10_000, 8
START_MS = 1_700_000_000_000
# Samples of a TS.MADD, and series of a TS.MGET.
BATCH = 100
SHORT_SERIES = 1_000
RAW_SAMPLES = 1_000
QUERIES = 200
DIMENSIONS = 128
# The row has many sides, so each gets this part of the usual time.
TIME_SHARE = 0.2
MINUTE_MS, HOUR_MS = 60_000, 3_600_000
MADD = "TS.MADD of 100, per sample"
CREATE = "TS.CREATE updated"
# The command that creates the key, and the one that is measured.
UPDATES = {
    "CF.RESERVE updated 1000000": "CF.ADD updated {key}",
    "CMS.INITBYDIM updated 2000 5": "CMS.INCRBY updated {key} 1",
    "TOPK.RESERVE updated 50 2000 7 0.925": "TOPK.ADD updated {key}",
    "TDIGEST.CREATE updated": "TDIGEST.ADD updated {number}",
    "ARSET updated 0 12345678": "ARSET updated {number} 12345678",
}
RULES = (
    *("TS.CREATE minutes", f"TS.CREATERULE updated minutes AGGREGATION avg {MINUTE_MS}"),
    *("TS.CREATE hours", f"TS.CREATERULE updated hours AGGREGATION max {HOUR_MS}"),
)


@dataclass(frozen=True)
class Work(Load):
    """A load that starts from the same data each time."""

    setup: tuple[str, ...] = ()
    # Not 0: it ends after so many requests, because a repetition would meet its own writes.
    count: int = 0
    # The samples or series in one request. The CPU time is that of one of them.
    items: int = 1

    def run(self, server: Server, seconds: float) -> Sample:
        send(server, *self.setup)
        sample = self.fill(server, self.count) if self.count else super().run(server, seconds)
        return replace(sample, server_us_per_op=sample.server_us_per_op / self.items)


def send(server: Server, *commands: str) -> None:
    ask_all(server, [request(*each.split()) for each in commands])


def anew(*commands: str) -> tuple[str, ...]:
    return ("DEL updated minutes hours", *commands)


def at_most(limit: float, of_ratio: bool = True) -> Target:
    return Target(limit, at_least=False, of_ratio=of_ratio)


def counter(count: int, rng: random.Random) -> Series:
    total = 0
    return [(START_MS + 15_000 * i, total := total + rng.randint(0, 20)) for i in range(count)]


def gauge(count: int, rng: random.Random) -> Series:
    """A random walk in tenths, with a sample each second and 10 ms of jitter."""
    tenths, series = 5_000, []
    for i in range(count):
        tenths += int(11 * rng.random()) - 5
        series.append((START_MS + 1_000 * i + int(21 * rng.random()) - 10, tenths / 10))
    return series


def noise(count: int, rng: random.Random) -> Series:
    time = START_MS
    return [(time := time + rng.randint(1, 2_000), rng.random()) for _ in range(count)]


def adds(series: Series) -> list[bytes]:
    return [request("TS.ADD", "updated", time, str(value)) for time, value in series]


def batches(series: Series) -> list[bytes]:
    words = [word for time, value in series for word in (b"updated", time, str(value))]
    step = 3 * BATCH
    return [request("TS.MADD", *words[at : at + step]) for at in range(0, len(words), step)]


class Bench:
    """One node whose log is on tmpfs and whose replies do not wait for it."""

    def __init__(self, context: Context) -> None:
        self.context = context
        self.rng = random.Random(1)
        self.samples = context.sizes.memory_elements // 10
        directory, flags = context.tmpfs() / "engram", ("--cluster-enabled", "no")
        self.server = context.run_server(lambda: EngramNode("engram", directory, HEAP, flags=flags))
        send(self.server, "CONFIG SET async-users default")
        fill_strings(self.server, KEYS, VALUE_BYTES)

    def reads(self, requests: list[bytes], items: int = 1) -> Work:
        file = recorded_load("", self.server, requests, 1, self.context.disk()).recording
        return Work((), 1, 1, PIPELINE, recording=file, items=items)

    def writes(self, requests: list[bytes], *setup: str, items: int = 1) -> Work:
        """Recording the replies executes the requests once."""
        send(self.server, *anew(*setup))
        load = self.reads(requests, items)
        return replace(load, writes=True, setup=anew(*setup), count=len(requests))

    def used_bytes(self) -> int:
        return int(info(self.server.port, "memory")["used_memory"])

    def size(self, key: str) -> int:
        (size,) = ask_all(self.server, [request("MEMORY", "USAGE", key)])
        assert isinstance(size, int)
        return size

    def keep(self, key: str) -> int:
        """Renames the key of the last writes, and returns its size."""
        send(self.server, f"RENAME updated {key}")
        return self.size(key)

    def size_line(self, work: str, size: float, limit: float) -> Line:
        return alone(self.context.row, work, "B", [size], at_most(limit, of_ratio=False))

    def tenfold_line(self, work: str, unit: str, long: list[float], short: list[float]) -> Line:
        """The figures are per sample."""
        work, scaled = f"ten times the samples: {work}", [10 * each for each in long]
        return compare(self.context.row, work, unit, scaled, "a tenth", short, at_most(11))

    def measure(self, plain: Load, loads: dict[str, tuple[Work, float]]) -> dict[str, Line]:
        """The line of each load, given with its highest ratio, against the plain command."""
        plain = replace(plain, keys=KEYS, connections=1, pipeline=PIPELINE, data_bytes=VALUE_BYTES)
        base = "SET" if plain.writes else "GET"
        sides = [Side(self.server, load, name) for name, (load, _) in loads.items()]
        rounds = self.context.measure([Side(self.server, plain, base), *sides])
        return {
            name: rounds.against(
                base, side=name, work=name, unit="µs", figure=cpu, target=at_most(limit)
            )
            for name, (_, limit) in loads.items()
        }

    def once(self, load: Work) -> float:
        """The CPU time of a load that is too long for the rounds."""
        return cpu(load.run(self.server, 0))


def size_lines(bench: Bench) -> list[Line]:
    """Leaves the series `gauge` and the short ones."""
    before = bench.used_bytes()
    requests = []
    for number in range(SHORT_SERIES):
        key, labels = f"short:{number}", ("host", number, "group", number // BATCH, "unit", "C")
        requests.append(request("TS.CREATE", key, "LABELS", *labels))
        requests += [request("TS.ADD", key, t, str(value)) for t, value in gauge(10, bench.rng)]
    ask_all(bench.server, requests)
    size = (bench.used_bytes() - before) / SHORT_SERIES
    lines = [bench.size_line("a series of ten samples and three labels", size, 800)]
    for shape, limit in ((counter, 1.0), (gauge, 1.6), (noise, 9.0)):
        send(bench.server, *anew(CREATE))
        ask_all(bench.server, batches(shape(bench.samples, bench.rng)))
        size = bench.keep(shape.__name__) / bench.samples
        lines.append(bench.size_line(f"{shape.__name__}, per sample", size, limit))
    return lines


def write_lines(bench: Bench) -> dict[str, Line]:
    series = gauge(bench.samples, bench.rng)
    singles = adds(series[: bench.samples // 5])
    late = [(time + 500, value) for time, value in bench.rng.sample(series, bench.samples // 20)]
    loads = {
        "TS.ADD": (bench.writes(singles, CREATE), 1.1),
        "TS.ADD with two rules": (bench.writes(singles, CREATE, *RULES), 1.4),
        "TS.ADD into an old chunk": (bench.writes(adds(late), "COPY gauge updated"), 4.0),
        MADD: (bench.writes(batches(series), CREATE, items=BATCH), 0.2),
    }
    for create, update in UPDATES.items():
        load = Work((f"100 {update}",), KEYS, 1, PIPELINE, writes=True, setup=anew(create))
        loads[update.split()[0]] = (load, 1.0)
    return bench.measure(SET, loads)


def long_lines(bench: Bench, madd: Line) -> list[Line]:
    """Leaves the series `long`."""
    load = bench.writes(batches(gauge(10 * bench.samples, bench.rng)), CREATE, items=BATCH)
    cost = bench.once(load)
    long, short = bench.keep("long") / 10, bench.size("gauge")
    return [
        bench.tenfold_line("TS.MADD", "µs", [cost], [median(madd.ours)]),
        bench.tenfold_line("memory", "B", [long], [short]),
    ]


def vector(rng: random.Random) -> bytes:
    return struct.pack(f"<{DIMENSIONS}f", *(rng.gauss() for _ in range(DIMENSIONS)))


def vector_lines(bench: Bench, set_us: float) -> list[Line]:
    """Leaves the set `vectors`."""
    count = bench.samples // 10
    requests = [request("VADD", "updated", "FP32", vector(bench.rng), n) for n in range(count)]
    cost = bench.once(bench.writes(requests))
    return [
        compare(bench.context.row, "VADD", "µs", [cost], "SET", [set_us], at_most(100)),
        bench.size_line("a vector", bench.keep("vectors") / count, 450),
    ]


def read_lines(bench: Bench) -> list[Line]:
    def averages(key: str, samples: int, bucket_ms: int) -> Work:
        query = request("TS.RANGE", key, "-", "+", "AGGREGATION", "avg", bucket_ms)
        return bench.reads([query], samples)

    def ranges(samples: int) -> list[bytes]:
        seconds = (bench.rng.randrange(bench.samples - samples) for _ in range(QUERIES))
        starts = (START_MS + 1_000 * second - 500 for second in seconds)
        return [request("TS.RANGE", "gauge", start, start + 1_000 * samples) for start in starts]

    groups = [request("TS.MGET", "FILTER", f"group={n}") for n in range(SHORT_SERIES // BATCH)]
    similar = [
        request("VSIM", "vectors", "FP32", vector(bench.rng), "NOTHREAD") for _ in range(QUERIES)
    ]
    loads = {
        "TS.RANGE avg per minute, per sample": (averages("gauge", bench.samples, MINUTE_MS), 0.005),
        # By the minute, the long series' reply would exceed the generator's buffer.
        "hours": (averages("gauge", bench.samples, HOUR_MS), 0.005),
        "more hours": (averages("long", 10 * bench.samples, HOUR_MS), 0.005),
        "TS.RANGE raw, per sample": (bench.reads(ranges(RAW_SAMPLES), RAW_SAMPLES), 0.06),
        "TS.RANGE of ten samples": (bench.reads(ranges(10)), 3.0),
        "TS.MGET, per series": (bench.reads(groups, BATCH), 1.0),
        "VSIM": (bench.reads(similar), 70.0),
    }
    lines = bench.measure(GET, loads)
    long, short = lines.pop("more hours").ours, lines.pop("hours").ours
    return [*lines.values(), bench.tenfold_line("avg per hour", "µs", long, short)]


def types(context: Context) -> list[Line]:
    sizes = context.sizes
    context.sizes = replace(
        sizes,
        measure_seconds=TIME_SHARE * sizes.measure_seconds,
        # Async writes share few records, whose cost does not matter.
        warm_up_records=0,
        warm_up_seconds=2 * TIME_SHARE * sizes.warm_up_seconds,
    )
    bench = Bench(context)
    memory, writes = size_lines(bench), write_lines(bench)
    return [
        *memory,
        *writes.values(),
        *vector_lines(bench, median(writes[MADD].peers["SET"])),
        *long_lines(bench, writes[MADD]),
        *read_lines(bench),
    ]
