"""Runs counting loops with redis-py at its defaults; ../README.md describes the protocol."""

import itertools
import json
import os
import threading
import time
from collections.abc import Iterator
from typing import Any

import redis
from job_events import report


def messages(db: Any, channel: str) -> Iterator[object]:
    subscription = db.pubsub(ignore_subscribe_messages=True)
    subscription.subscribe(channel)
    for message in subscription.listen():
        yield message["data"]


def steps(db: Any, mode: str, templates: list[list[str]]) -> Iterator[object]:
    for step in itertools.count(1):
        commands = [[word.replace("#", str(step)) for word in words] for words in templates]
        if mode == "SINGLY":
            yield [db.execute_command(*words) for words in commands]
        else:
            batch = db.pipeline(transaction=mode == "TRANSACTION")
            for words in commands:
                batch.execute_command(*words)
            yield batch.execute()
        time.sleep(0.02)


def run(index: int, port: int, mode: str, key: str, commands: list[list[str]]) -> None:
    db = redis.Redis(host="127.0.0.1", port=port)
    try:
        for replies in messages(db, key) if mode == "SUBSCRIPTION" else steps(db, mode, commands):
            report("replied", f"{index} {replies!r}")
    except Exception as error:
        report("failed", f"{index} {error!r}")


for position, loop in enumerate(json.loads(os.environ["LOOPS"])):
    threading.Thread(target=run, args=(position,), kwargs=loop).start()
