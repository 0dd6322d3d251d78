"""Finds customers through a search index, which the first search creates."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Any

from redis.exceptions import ResponseError

from .database import NOT_EXECUTED, Unavailable

INDEX = "customers"
# Names are not prose: "Will" is no stop word, and "Manning" has no stem.
SCHEMA = ["STOPWORDS", 0, "SCHEMA", "name", "TEXT", "NOSTEM", "SORTABLE"]
# The default separator is the comma, which would split "Washington, D.C.".
SCHEMA += ["email", "TAG", "SEPARATOR", "\x1f", "city", "TAG", "SEPARATOR", "\x1f"]
# What the index treats as a word. It contains no character of the query syntax.
WORD = re.compile(r"[0-9A-Za-z_\x80-\U0010ffff]+")


class SearchUnsupported(Exception):
    """The server has no search commands."""


@dataclass(frozen=True)
class Criteria:
    words: list[str]  # each starts a word of the name
    exact: dict[str, str]  # whole values of email and city

    def arguments(self) -> list[Any]:
        terms = [f"@name:{word}*" if len(word) > 1 else f"@name:{word}" for word in self.words]
        # As parameters, values cannot change the query. Only backslashes need escaping.
        terms += [f"@{field}:{{${field}}}" for field in self.exact]
        escaped = {field: value.replace("\\", "\\\\") for field, value in self.exact.items()}
        pairs = [item for pair in escaped.items() for item in pair]
        parameters = ["PARAMS", len(pairs), *pairs] if pairs else []
        return [" ".join(terms), *parameters, "DIALECT", 2]


def search(
    database: Any, prefix: str, criteria: Criteria, offset: int, limit: int
) -> tuple[int, list[tuple[str, dict[str, str]]]]:
    """Returns the number of matches, and one page of ids and fields in the order of names."""
    command = ["FT.SEARCH", INDEX, *criteria.arguments(), "SORTBY", "name", "LIMIT", offset, limit]
    # Any node answers for all shards, so the key only picks a node.
    total, *rows = database.on_primary(
        INDEX, lambda redis: _execute(redis, prefix, command), repeatable=True
    )
    return total, [
        (key.removeprefix(prefix), dict(zip(fields[::2], fields[1::2])))
        for key, fields in zip(rows[::2], rows[1::2])
    ]


def _execute(redis: Any, prefix: str, command: list[Any]) -> Any:
    try:
        reply = _unless(redis, command, "No such index")
        if reply is None:
            # Another instance of the service may be faster.
            _unless(redis, ["FT.CREATE", INDEX, "PREFIX", 1, prefix, *SCHEMA], "Index already")
            # The search waits until the existing customers are indexed.
            reply = redis.execute_command(*command)
        return reply
    except NOT_EXECUTED:
        raise
    except ResponseError as error:
        if str(error).startswith("unknown command"):
            raise SearchUnsupported from error
        raise Unavailable(str(error)) from error


def _unless(redis: Any, command: list[Any], expected_error: str) -> Any:
    """Returns the reply, or None after the expected error."""
    try:
        return redis.execute_command(*command)
    except ResponseError as error:
        if str(error).startswith(expected_error):
            return None
        raise
