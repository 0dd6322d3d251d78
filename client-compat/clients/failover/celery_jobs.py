"""A Celery producer and worker; ../README.md describes the protocol."""

import os
import sys
import threading

from celery import Celery, signals
from job_events import produce, work

app = Celery(broker=os.environ["REDIS_URL"], backend=os.environ["REDIS_URL"])
app.conf.task_default_queue = os.environ["QUEUE"]
if os.environ["REDIS_URL"].startswith("sentinel:"):
    app.conf.broker_transport_options = {"master_name": "mymaster"}
    app.conf.result_backend_transport_options = {"master_name": "mymaster"}
task = app.task(work, name="work")


def start_producer(**_: object) -> None:
    threading.Thread(target=produce, args=(task.delay,), daemon=True).start()


signals.worker_ready.connect(start_producer)
app.worker_main(["worker", "--hostname", os.environ["QUEUE"], *sys.argv[1:]])
