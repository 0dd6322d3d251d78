"""A Celery producer and worker; ../README.md describes the protocol."""

import itertools
import os
import threading
import time

from celery import Celery, signals

app = Celery(broker=os.environ["REDIS_URL"], backend=os.environ["REDIS_URL"])
app.conf.task_default_queue = os.environ["QUEUE"]
if os.environ["REDIS_URL"].startswith("sentinel:"):
    app.conf.broker_transport_options = {"master_name": "mymaster"}
    app.conf.result_backend_transport_options = {"master_name": "mymaster"}


def report(event: str, detail: object) -> None:
    # The worker redirects sys.stdout to its log.
    os.write(1, f"{event} {detail}\n".encode())


def pass_gate(name: str, number: int) -> None:
    while number >= 5 and not os.path.exists(os.environ[name]):
        time.sleep(0.02)


def work(number: int) -> None:
    report("started", number)
    pass_gate("WORKER_GATE", number)
    report("finished", number)


task = app.task(work, name="work")


def produce() -> None:
    for number in itertools.count():
        pass_gate("PRODUCER_GATE", number)
        try:
            task.delay(number)
            report("queued", number)
        except Exception as error:
            report("failed", error)
        time.sleep(0.1)


def start_producer(**_: object) -> None:
    threading.Thread(target=produce, daemon=True).start()


signals.worker_ready.connect(start_producer)
app.worker_main(["worker", "--concurrency=1", "--hostname", os.environ["QUEUE"]])
