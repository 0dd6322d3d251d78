"""Whose CPU time the meter charges to a server. MethodTest.java runs this file."""

import subprocess
import sys
import unittest

from .usage import Meter

CHILD_SECONDS = 0.2
# Each line of input starts the next step, and a line of output ends it.
FORKING_SERVER = f"""
import os, time
input()
if os.fork() == 0:
    while time.process_time() < {CHILD_SECONDS}:
        pass
    print("running", flush=True)
    input()
    os._exit(0)
os.wait()
print("ended", flush=True)
os.read(0, 1)
"""


class UsageTest(unittest.TestCase):
    def test_a_forked_child_counts_while_it_runs_and_after_it_ends(self) -> None:
        command, pipe = [sys.executable, "-c", FORKING_SERVER], subprocess.PIPE
        with subprocess.Popen(command, stdin=pipe, stdout=pipe, text=True) as server:
            assert server.stdin and server.stdout
            meter = Meter([server.pid])
            for step in ("running\n", "ended\n"):
                print(file=server.stdin, flush=True)
                self.assertEqual(server.stdout.readline(), step)
                # The kernel rounds the times of ended children down to ticks.
                self.assertGreater(meter.usage().server_seconds, 0.8 * CHILD_SECONDS, step)
