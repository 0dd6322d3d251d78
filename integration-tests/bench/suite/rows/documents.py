"""JSON commands against plain GET and SET of the same text on the same node."""

import json

from ..clients import Sample, command
from ..context import Context
from ..lines import Line, Target, alone
from ..resp import Resp, is_write
from ..rounds import Side
from ..servers import EngramNode
from ..sizes import HEAP, MEMORY_ROW_HEAP
from .memory import _live_bytes

Command = tuple[str, ...]

PIPELINE = 16
KEYS = 10_000
# Each is about 1 KB.
ITEMS_OF_LARGE = 1_000
STRING, DOCUMENT = "string:{number}", "document:{number}"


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


def fill(server: EngramNode, words: Command, count: int) -> None:
    with Resp(server.port) as client:
        for number in range(count):
            key = words[1].replace("{number}", f"{number:012}")
            client.ask(words[0], key, *words[2:])


def cpu(sample: Sample) -> float:
    return sample.server_us_per_op


def cpu_lines(context: Context) -> list[Line]:
    server = context.run_server(lambda: EngramNode("engram", context.tmpfs() / "engram", HEAP))
    fill(server, ("SET", STRING, TEXT), KEYS)
    fill(server, ("JSON.SET", DOCUMENT, "$", TEXT), KEYS)
    fill(server, ("JSON.SET", "large", "$", LARGE_TEXT), 1)
    lines = []
    for plain, others in COMPARISONS.items():
        writes, base = is_write(server.port, plain[0]), f"{plain[0]} of 1 KB"
        commands = {base: plain} | {name: words for name, words, _ in others}
        sides = [
            Side(server, command(name, PIPELINE, KEYS, *words, writes=writes), name)
            for name, words in commands.items()
        ]
        rounds = context.measure(sides)
        lines += rounds.over_floor()
        for side, (name, _, limit) in zip(sides[1:], others, strict=True):
            work, target = side.load.label(), Target(limit, at_least=False)
            lines.append(
                rounds.against(base, side=name, work=work, unit="µs", figure=cpu, target=target)
            )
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
