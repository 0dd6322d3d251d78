"""What the Python job programs share; ../README.md describes the protocol."""

import itertools
import os
import time
from collections.abc import Callable, Iterator


def report(event: str, detail: object) -> None:
    # A worker may redirect sys.stdout to its log.
    os.write(1, f"{event} {detail}\n".encode())


def pass_gate(name: str, number: int) -> None:
    while number >= 5 and not os.path.exists(os.environ[name]):
        time.sleep(0.02)


def work(number: int) -> None:
    report("started", number)
    pass_gate("WORKER_GATE", number)
    report("finished", number)


def paced_numbers() -> Iterator[int]:
    for number in itertools.count():
        pass_gate("PRODUCER_GATE", number)
        yield number
        time.sleep(0.1)


def ordered_numbers() -> Iterator[int]:
    # A forked worker closes sys.stdin, and would wait for the lock of this thread's read.
    with open(0, closefd=False) as lines:
        yield from map(int, lines)


def produce(enqueue: Callable[[int], object]) -> None:
    for number in ordered_numbers() if "ON_DEMAND" in os.environ else paced_numbers():
        try:
            enqueue(number)
            report("queued", number)
        except Exception as error:
            report("failed", error)
