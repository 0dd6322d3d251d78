"""CPU time of processes by the role of their threads."""

import contextlib
from collections import Counter
from pathlib import Path

COMPILERS = "JIT compilers"
# By a part of the thread's name, of which the kernel keeps 15 characters.
ROLES = {
    "shard-": "shard thread",
    "client-io": "I/O threads",
    "@group": "log disk and apply",
    "log-": "log network",
    "flash-": "flash I/O",
    "snapshot": "snapshots",
    "CompilerThre": COMPILERS,
    "GC Thread": "garbage collector",
    "G1 ": "garbage collector",
}
OTHER = "other threads"


def microseconds_by_role(pids: list[int]) -> Counter[str]:
    """Covers the threads that exist now."""
    totals: Counter[str] = Counter()
    for pid in pids:
        for task in Path(f"/proc/{pid}/task").iterdir():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                name = (task / "comm").read_text()
                role = next((role for part, role in ROLES.items() if part in name), OTHER)
                totals[role] += int((task / "schedstat").read_text().split()[0]) // 1000
    return totals
