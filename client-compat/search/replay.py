#!/usr/bin/env python3
"""Replays recorded FT.SEARCH and FT.AGGREGATE answers against a server, and lists the differences.

The folder holds data.jsonl and answers.jsonl, plain or with .gz; README.md describes them.
Exits with 1 if an answer differs, and with 2 if the replay could not run.
"""

from __future__ import annotations

import argparse
import base64
import gzip
import itertools
import json
import math
import re
import socket
import sys
import time
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

TOLERANCE = 1e-4
PIPELINE_DEPTH = 100
NUMBER = re.compile(rb"[-+]?((\d+\.?\d*|\.\d+)(e[-+]?\d+)?|inf|nan)")

EQUAL = "equal"
DIFFERENT = "different"
# The differences that do not fail a replay, with their reasons.
ACCEPTED = {
    "answered": "Engram accepts some queries that RediSearch refuses, such as single-quoted words",
}


@dataclass(frozen=True)
class Error:
    text: str = ""


@dataclass
class Row:
    """The head is what precedes the fields in FT.SEARCH: the key, score and sort key."""

    head: list[Any]
    fields: dict[bytes, Any]


class Connection:
    """A RESP2 client that keeps strings as bytes."""

    def __init__(self, host: str, port: int) -> None:
        self.socket = socket.create_connection((host, port), timeout=30)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")

    def pipeline(self, commands: Sequence[Sequence[bytes]]) -> list[Any]:
        replies: list[Any] = []
        for start in range(0, len(commands), PIPELINE_DEPTH):
            batch = commands[start : start + PIPELINE_DEPTH]
            self.socket.sendall(b"".join(encode(command) for command in batch))
            replies.extend(self.read() for _ in batch)
        return replies

    def require(self, commands: Sequence[Sequence[bytes]]) -> list[Any]:
        replies = self.pipeline(commands)
        for index, reply in enumerate(replies):
            if isinstance(reply, Error):
                raise ValueError(f"{commands[index][0].decode()} failed: {reply.text}")
        return replies

    def read(self) -> Any:
        line = self.input.readline()
        kind, rest = line[:1], line[1:-2]
        if kind == b"+":
            return rest
        if kind == b"-":
            return Error(rest.decode(errors="replace"))
        if kind == b":":
            return int(rest)
        if kind == b"$":
            return None if rest == b"-1" else self.input.read(int(rest) + 2)[:-2]
        if kind == b"*":
            return None if rest == b"-1" else [self.read() for _ in range(int(rest))]
        raise ConnectionError(f"not a reply: {line!r}" if line else "the connection was closed")


def encode(command: Sequence[bytes]) -> bytes:
    words = (b"$%d\r\n%s\r\n" % (len(word), word) for word in command)
    return b"*%d\r\n" % len(command) + b"".join(words)


def to_bytes(value: Any) -> Any:
    """Converts the strings of a recorded command or reply."""
    if isinstance(value, str):
        return value.encode()
    if isinstance(value, dict):
        return base64.b64decode(value["base64"])
    return [to_bytes(element) for element in value] if isinstance(value, list) else value


def records(folder: Path, name: str) -> Iterator[dict[str, Any]]:
    plain = folder / f"{name}.jsonl"
    with plain.open("rb") if plain.exists() else gzip.open(f"{plain}.gz") as lines:
        yield from (json.loads(line) for line in lines)


def parsed(text: bytes) -> Any:
    """Reads a number or a JSON container, and leaves other text as it is."""
    if NUMBER.fullmatch(text):
        return float(text)
    try:
        return json.loads(text) if text[:1] in (b"{", b"[") else text
    except ValueError:
        return text


def same_json(a: Any, b: Any) -> bool:
    if type(a) in (int, float) and type(b) in (int, float):
        close = math.isclose(a, b, rel_tol=1e-9, abs_tol=TOLERANCE)
        return close or (math.isnan(a) and math.isnan(b))
    if isinstance(a, dict) and isinstance(b, dict):
        return a.keys() == b.keys() and all(same_json(a[name], b[name]) for name in a)
    if isinstance(a, list) and isinstance(b, list):
        return len(a) == len(b) and all(map(same_json, a, b))
    return type(a) is type(b) and a == b


def same(a: Any, b: Any) -> bool:
    """Compares rows or values. A list among the values is a set."""
    if isinstance(a, Row) and isinstance(b, Row):
        return (
            a.head[:1] == b.head[:1]
            and all(map(same, a.head, b.head))
            and a.fields.keys() == b.fields.keys()
            and all(same(value, b.fields[name]) for name, value in a.fields.items())
        )
    if isinstance(a, list) and isinstance(b, list):
        return same_in_any_order(a, b)
    if a != b and isinstance(a, bytes) and isinstance(b, bytes):
        return same_json(parsed(a), parsed(b))
    return bool(a == b)


def same_in_any_order(expected: Sequence[Any], actual: Sequence[Any]) -> bool:
    unmatched = list(actual)
    for element in expected:
        index = next((i for i, other in enumerate(unmatched) if same(element, other)), None)
        if index is None:
            return False
        del unmatched[index]
    return not unmatched


def fields_of(pairs: Any) -> dict[bytes, Any]:
    fields = {pairs[i]: pairs[i + 1] for i in range(0, len(pairs), 2)}
    if not isinstance(pairs, list) or 2 * len(fields) != len(pairs):
        raise TypeError("not a list of distinct names and their values")
    return fields


def rows_of(words: list[bytes], reply: list[Any]) -> list[Row]:
    if words[0] == b"FT.AGGREGATE":
        return [Row([], fields_of(row)) for row in reply[1:]]
    options = words[3:]
    head = 1 + (b"WITHSCORES" in options) + (b"WITHSORTKEYS" in options)
    has_fields = any(isinstance(element, list) for element in reply)
    return [
        Row(reply[i : i + head], fields_of(reply[i + head] if has_fields else []))
        for i in range(1, len(reply), head + has_fields)
    ]


def sort_properties(command: list[bytes], words: list[bytes]) -> list[bytes]:
    """Names what orders the rows of the reply; nothing if their order is free."""
    steps = [i for i in range(3, len(words)) if words[i] in (b"SORTBY", b"GROUPBY")]
    if not steps or words[steps[-1]] == b"GROUPBY":
        return []
    first = steps[-1] + 1
    if words[0] == b"FT.SEARCH":
        return [command[first].lstrip(b"@")]
    names = command[first + 1 : first + 1 + int(command[first])]
    return [name.lstrip(b"@") for name in names if name.upper() not in (b"ASC", b"DESC")]


def same_rows(command: list[bytes], expected: list[Any], actual: list[Any]) -> bool:
    words = [word.upper() for word in command]
    if len(expected) != len(actual) or (words[0] == b"FT.SEARCH" and expected[0] != actual[0]):
        return False
    expected_rows, actual_rows = rows_of(words, expected), rows_of(words, actual)
    properties = sort_properties(command, words)

    def sort_key(index: int) -> Any:
        row = expected_rows[index]
        if words[0] == b"FT.SEARCH" and properties and b"WITHSORTKEYS" in words[3:]:
            return row.head[-1]
        # Rows that do not show their sort key must keep their places.
        return [row.fields.get(name, index) for name in properties]

    ties = (list(group) for _, group in itertools.groupby(range(len(expected_rows)), sort_key))
    return all(
        same_in_any_order([expected_rows[i] for i in tie], [actual_rows[i] for i in tie])
        for tie in ties
    )


def judge(answer: dict[str, Any], actual: Any) -> str:
    if answer.get("error"):
        return EQUAL if isinstance(actual, Error) else "answered"
    try:
        equal = isinstance(actual, list) and same_rows(
            to_bytes(answer["command"]), to_bytes(answer["reply"]), actual
        )
    except (TypeError, IndexError):
        equal = False
    return EQUAL if equal else DIFFERENT


def clear(server: Connection) -> None:
    # FLUSHALL keeps the definitions of a cluster with several shards.
    indexes = server.require([[b"FT._LIST"]])[0]
    server.require([[b"FT.DROPINDEX", name] for name in indexes] + [[b"FLUSHALL"]])


def replay(server: Connection, folder: Path, only: str, show: int) -> dict[str, Counter[str]]:
    data = {record["data"]: to_bytes(record["commands"]) for record in records(folder, "data")}
    chosen = [a for a in records(folder, "answers") if re.search(only, f"{a['data']} {a['topic']}")]
    if not chosen:
        raise ValueError("no answer was chosen")
    outcomes: dict[str, Counter[str]] = defaultdict(Counter)
    for name, group in itertools.groupby(chosen, lambda answer: answer["data"]):
        answers = list(group)
        clear(server)
        server.require(data[name])
        replies = server.pipeline([to_bytes(answer["command"]) for answer in answers])
        for index, answer in enumerate(answers):
            outcome = judge(answer, replies[index])
            outcomes[answer["topic"]][outcome] += 1
            if outcome == DIFFERENT and outcomes[answer["topic"]][outcome] <= show:
                print(f"{answer['topic']}, {name}: {answer['command']}")
                print(f"  recorded {to_bytes(answer['reply'])!r:.1000}")
                print(f"  received {replies[index]!r:.1000}")
    clear(server)
    return outcomes


def report(outcomes: dict[str, Counter[str]]) -> int:
    """Prints the table, and returns the number of differences."""
    total = sum(outcomes.values(), Counter[str]())
    width = max(len(topic) for topic in [*outcomes, "topic"])
    columns = [EQUAL, *ACCEPTED, DIFFERENT]
    print("topic".ljust(width), *(f"{column:>9}" for column in columns))
    for topic, counts in [*sorted(outcomes.items()), ("all", total)]:
        print(topic.ljust(width), *(f"{counts[column]:9}" for column in columns))
    for outcome, reason in ACCEPTED.items():
        if total[outcome]:
            print(f"{outcome} (accepted): {reason}")
    return total[DIFFERENT]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("host")
    parser.add_argument("port", type=int, help="of a lone server, or of a cluster's endpoint")
    parser.add_argument("--flush", action="store_true", help="delete existing keys and indexes")
    parser.add_argument("--only", default="", metavar="REGEX", help="of data sets or topics")
    parser.add_argument("--show", type=int, default=3, metavar="N", help="differences per topic")
    options = parser.parse_args()
    start = time.monotonic()
    try:
        server = Connection(options.host, options.port)
        if any(server.require([[b"DBSIZE"], [b"FT._LIST"]])) and not options.flush:
            raise ValueError("the server has keys or indexes; --flush deletes them")
        outcomes = replay(server, options.folder, options.only, options.show)
    except (OSError, ValueError) as error:
        print(f"replay.py: {error}", file=sys.stderr)
        return 2
    differences = report(outcomes)
    print(f"{differences} differences in {time.monotonic() - start:.1f} s")
    return 1 if differences else 0


if __name__ == "__main__":
    sys.exit(main())
