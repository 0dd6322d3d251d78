"""Starts child processes, and ends them together with what they have started."""

from __future__ import annotations

import os
import signal
import subprocess
import threading
from contextlib import suppress
from typing import Any

# Lets the shutdown hooks of a test stop its clusters, which run in sessions of their own.
GRACE_SECONDS = 20

_running: set[subprocess.Popen[str]] = set()
_starting = threading.Lock()


def start(command: list[str], **options: Any) -> subprocess.Popen[str]:
    with _starting:
        child = subprocess.Popen(
            command,
            stdin=subprocess.DEVNULL,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
            start_new_session=True,
            **options,
        )
        _running.add(child)
        return child


def stop(child: subprocess.Popen[str]) -> int:
    """Ends what is left of a child's process group, and returns the child's exit code."""
    for each in (signal.SIGTERM, signal.SIGKILL):
        with suppress(ProcessLookupError, PermissionError, subprocess.TimeoutExpired):
            os.killpg(child.pid, each)
            child.wait(GRACE_SECONDS)
    _running.discard(child)
    return child.wait()


def wait(child: subprocess.Popen[str]) -> int:
    child.wait()
    return stop(child)


def shut_down() -> None:
    """Ends all children. A thread that starts another one blocks until this process exits."""
    _starting.acquire()
    for child in list(_running):
        stop(child)
