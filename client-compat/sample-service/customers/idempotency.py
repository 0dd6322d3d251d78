"""Makes a write run once for each Idempotency-Key, with Engram's ONCE."""

from __future__ import annotations

import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from redis.exceptions import ResponseError

from .database import server_text

KEPT_SECONDS = 24 * 3600
NAMESPACE = uuid.UUID("7c1f0c52-3d0e-4f5b-9a53-6f1d2b8e4a90")


class KeyReused(Exception):
    """The key belongs to another request."""


class OnceUnsupported(Exception):
    """The server has no ONCE."""


def new_id(idempotency_key: str) -> str:
    """A repetition must send the same commands, so it needs the same id."""
    return str(uuid.uuid5(NAMESPACE, idempotency_key))


def once_command(key: str, idempotency_key: str) -> list[Any]:
    """The hash tag puts the marker into the slot of the key."""
    return ["ONCE", f"{{{key}}}:once:{idempotency_key}", KEPT_SECONDS]


def run_once(redis: Any, key: str, idempotency_key: str, *command: Any) -> Any:
    """Returns the reply that the command got the first time."""
    with redis.pipeline(transaction=True) as transaction, once_errors():
        transaction.execute_command(*once_command(key, idempotency_key))
        transaction.execute_command(*command)
        return transaction.execute()[1]


@contextmanager
def once_errors() -> Iterator[None]:
    try:
        yield
    except ResponseError as error:
        text = server_text(error)
        if text.startswith("ONCEUSED"):
            raise KeyReused from error
        if text.startswith(("unknown command", "'once' needs feature version")):
            raise OnceUnsupported from error
        raise
