"""The documents and the command line that the programs share; see README.md."""

import json
import math
import struct
import sys
from collections.abc import Iterable
from pathlib import Path
from typing import Any, Callable

PRODUCTS = json.loads(Path("products.json").read_text())
FIRST, SECOND = PRODUCTS[:2]
NEIGHBOUR_DISTANCE = 1 - math.cos(0.1)


def as_hash(product: dict[str, Any]) -> dict[str, Any]:
    return {**product, "vector": struct.pack("<2f", *product["vector"])}


def assert_prices(documents: Iterable[Any], expected: list[int]) -> None:
    prices = [float(document["price"]) for document in documents]
    assert prices == expected, f"{prices} instead of {expected}"


def assert_close(actual: Any, expected: float) -> None:
    assert abs(float(actual) - expected) < 1e-5, f"{actual} instead of {expected}"


def for_each_target(check: Callable[[str, str], None]) -> None:
    for target in sys.argv[1:]:
        mode, port = target.split(":")
        check(mode, f"redis://127.0.0.1:{port}")
        print("ok", target)
