"""JSON commands against plain GET and SET of the same text on the same node."""

import json
from dataclasses import replace

from ..clients import RedisBenchmark, Sample
from ..context import Context, Side
from ..lines import Line, Target, alone, compare
from ..resp import Resp
from ..servers import EngramNode
from ..sizes import HEAP, MEMORY_ROW_HEAP
from .memory import _live_bytes

Command = tuple[str, ...]

PIPELINE = 16
KEYS = 10_000
# Each is about 1 KB.
ITEMS_OF_LARGE = 1_000
STRING, DOCUMENT = "string:__rand_int__", "document:__rand_int__"


def customer(number: int) -> dict[str, object]:
    order = {"quantity": 2, "price": 19.99, "title": "An ordinary product title", "gift": False}
    return {
        "id": number,
        "name": f"Customer {number}",
        "email": f"customer{number}@example.com",
        "active": True,
        "address": {"street": "12 Long Street", "city": "Springfield", "lat": 48.137},
        "tags": ["alpha", "beta", "gamma", "delta"],
        "orders": [{"sku": f"SKU-{place:05}", **order} for place in range(8)],
        "note": "Prefers delivery in the morning",
        "visits": 7,
    }


def text_of(value: object) -> str:
    return json.dumps(value, separators=(",", ":"))


TEXT = text_of(customer(1))
LARGE_TEXT = text_of({"items": [customer(number) for number in range(ITEMS_OF_LARGE)]})
# The plain command, and what is compared with it: name, command, highest ratio.
COMPARISONS: dict[Command, list[tuple[str, Command, float]]] = {
    ("GET", STRING): [
        ("JSON.GET of 1 KB", ("JSON.GET", DOCUMENT), 2.0),
        ("JSON.GET of one path", ("JSON.GET", DOCUMENT, "$.address.city"), 1.5),
    ],
    ("SET", STRING, TEXT): [
        ("JSON.SET of 1 KB", ("JSON.SET", DOCUMENT, "$", TEXT), 2.5),
        ("JSON.NUMINCRBY in 1 MB", ("JSON.NUMINCRBY", "large", "$.items[777].visits", "1"), 1.2),
    ],
}


def fill(server: EngramNode, command: Command, count: int) -> None:
    with Resp(server.port) as client:
        for number in range(count):
            key = command[1].replace("__rand_int__", f"{number:012}")
            client.ask(command[0], key, *command[2:])


def cpu(samples: list[Sample]) -> list[float]:
    return [sample.server_us_per_op for sample in samples]


def cpu_lines(context: Context) -> list[Line]:
    server = context.run_server(lambda: EngramNode("engram", context.tmpfs() / "engram", HEAP))
    fill(server, ("SET", STRING, TEXT), KEYS)
    fill(server, ("JSON.SET", DOCUMENT, "$", TEXT), KEYS)
    fill(server, ("JSON.SET", "large", "$", LARGE_TEXT), 1)
    lines = []
    for plain, others in COMPARISONS.items():
        base = RedisBenchmark(f"{plain[0]} of 1 KB", PIPELINE, KEYS, arguments=plain)
        loads = [replace(base, test=name, arguments=command) for name, command, _ in others]
        peer, *measured = context.samples([Side(server, load) for load in (base, *loads)])
        for load, ours, (_, _, limit) in zip(loads, measured, others, strict=True):
            target = Target(limit, at_least=False)
            line = compare(context.row, load.label(), "µs", cpu(ours), base.test, cpu(peer), target)
            line.rounds = {"ours": ours, "peer": peer}
            lines.append(line)
    server.stop()
    return lines


def memory_line(context: Context, name: str, text: str, count: int) -> Line:
    server = context.run_server(
        lambda: EngramNode("engram", context.tmpfs() / "engram", MEMORY_ROW_HEAP)
    )
    empty = _live_bytes(server)
    fill(server, ("JSON.SET", DOCUMENT, "$", text), count)
    per_byte = (_live_bytes(server) - empty) / (count * len(text))
    server.stop()
    work = f"{count:,} documents of {name}: live data per byte of text"
    return alone(context.row, work, "B", [per_byte], Target(1.5, at_least=False, of_ratio=False))


def documents(context: Context) -> list[Line]:
    count = context.sizes.memory_elements // 10
    return [
        *cpu_lines(context),
        memory_line(context, "1 KB", TEXT, count),
        memory_line(context, "1 MB", LARGE_TEXT, count // ITEMS_OF_LARGE),
    ]
