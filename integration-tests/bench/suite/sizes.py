"""How much is measured: every number that decides how long a run takes, with its unit."""

from dataclasses import dataclass, replace

NODES = 3
VALUE_BYTES = 64
KEYS = 100_000
CONNECTIONS = 50
# Heaps of lone Engram nodes. Data may be half of a heap, as with `engram up`.
HEAP = "2g"
LARGE_HEAP = "5g"
MEMORY_ROW_HEAP = "512m"


@dataclass(frozen=True)
class Sizes:
    """One scale of the suite."""

    name: str
    # How often a row starts its servers anew, and its rounds on each start.
    starts: int
    rounds: int
    # Rounds that the floor discards are repeated, up to so many times the number of rounds in all.
    attempts_per_round: int
    # One measurement of throughput, and one of a p99 or of writes between regions.
    measure_seconds: float
    long_round_seconds: float
    # What a server logs before its writes are measured, and the longest time for that.
    warm_up_records: int
    max_record_seconds: float
    # Longest wait for a load's cost to become stable.
    warm_up_seconds: float
    # Of the writes in the rows about compaction and restarts.
    sustained_seconds: float
    # How long a new primary has been a replica, and the time that is compared.
    replica_seconds: float
    takeover_seconds: float
    saved_hashes: int
    restarted_hashes: int
    indexed_documents: int
    # Keys of the throughput rows.
    keys: int
    # Keys of the rows about tails and pauses.
    many_keys: int
    open_loop_seconds: float
    pause_run_seconds: float
    # The two ends of the row about growth.
    few_keys: int
    most_keys: int
    # Of the collections of the row about complexity, and calls of each operation on each.
    complexity_elements: tuple[int, ...]
    complexity_calls: int
    memory_elements: int
    # Written while a replica is away.
    missed_megabytes: int
    settle_seconds: float
    idle_seconds: float

    @property
    def tiny(self) -> bool:
        return self.name == "quick"


FULL = Sizes(
    name="full",
    starts=3,
    rounds=5,
    attempts_per_round=3,
    measure_seconds=0.5,
    long_round_seconds=3.0,
    warm_up_records=100_000,
    max_record_seconds=600.0,
    warm_up_seconds=40.0,
    sustained_seconds=60.0,
    replica_seconds=120.0,
    takeover_seconds=5.0,
    saved_hashes=2_000_000,
    restarted_hashes=8_000_000,
    indexed_documents=500_000,
    keys=1_000_000,
    many_keys=5_000_000,
    open_loop_seconds=20.0,
    pause_run_seconds=600.0,
    few_keys=10_000,
    most_keys=10_000_000,
    complexity_elements=(1_000, 10_000, 100_000, 1_000_000),
    complexity_calls=10_000,
    memory_elements=1_000_000,
    missed_megabytes=2_048,
    settle_seconds=10.0,
    idle_seconds=20.0,
)

# The same work on one start and with less patience, to judge a change. It cannot be published.
SHORT = replace(
    FULL,
    name="short",
    starts=1,
    attempts_per_round=2,
    max_record_seconds=100.0,
    warm_up_seconds=6.0,
)

# For a look at whether everything works; its figures say nothing.
QUICK = Sizes(
    name="quick",
    starts=1,
    rounds=2,
    attempts_per_round=1,
    measure_seconds=0.1,
    long_round_seconds=0.5,
    warm_up_records=200,
    max_record_seconds=1.0,
    warm_up_seconds=0.2,
    sustained_seconds=1.0,
    replica_seconds=2.0,
    takeover_seconds=1.0,
    saved_hashes=50_000,
    restarted_hashes=50_000,
    indexed_documents=10_000,
    keys=50_000,
    many_keys=100_000,
    open_loop_seconds=1.5,
    pause_run_seconds=5.0,
    few_keys=10_000,
    most_keys=200_000,
    complexity_elements=(1_000, 20_000),
    complexity_calls=500,
    memory_elements=100_000,
    missed_megabytes=24,
    settle_seconds=1.0,
    idle_seconds=2.0,
)
