"""Which process listens on a port that several can share."""

from contextlib import suppress
from pathlib import Path

LISTEN_STATE = "0A"
TABLES = (Path("/proc/net/tcp"), Path("/proc/net/tcp6"))


def _listening_sockets(port: int) -> set[str]:
    lines = [line for table in TABLES if table.exists() for line in table.read_text().splitlines()]
    return {
        f"socket:[{fields[9]}]"
        for fields in map(str.split, lines)
        if fields[1].endswith(f":{port:04X}") and fields[3] == LISTEN_STATE
    }


def _open_files(pid: int) -> set[str]:
    files = set()
    for descriptor in Path(f"/proc/{pid}/fd").iterdir():
        with suppress(FileNotFoundError):
            files.add(str(descriptor.readlink()))
    return files


def listens_alone(pid: int, port: int) -> bool:
    """Whether every new connection to the port reaches this process."""
    sockets = _listening_sockets(port)
    return bool(sockets) and sockets <= _open_files(pid)
