"""An RQ producer and worker; ../README.md describes the protocol."""

import multiprocessing
import os
import time

from job_events import produce, work
from redis import Redis
from rq import Queue, Worker

MAX_BACKLOG = 20

queue = Queue(os.environ["QUEUE"], connection=Redis.from_url(os.environ["REDIS_URL"]))


def enqueue(number: int) -> None:
    # On a busy machine, a worker that forks is slower than the producer.
    while queue.count > MAX_BACKLOG:
        time.sleep(0.1)
    queue.enqueue(work, number)


# The worker forks for each job, which is unsafe beside a thread.
multiprocessing.get_context("fork").Process(target=produce, args=(enqueue,)).start()
Worker([queue], connection=queue.connection).work(logging_level="WARNING")
