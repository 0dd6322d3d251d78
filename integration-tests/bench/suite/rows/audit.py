"""GET and SET with the audit trail on against the same node with it off."""

from dataclasses import replace

from ..clients import GET, SET, fill_strings
from ..context import Context
from ..lines import Line, Target
from ..rounds import Side
from ..servers import EngramNode, Server
from ..sizes import HEAP, KEYS
from .workloads import PIPELINE

TARGET = Target(0.95)


def audit(context: Context) -> list[Line]:
    def start(setting: str) -> Server:
        directory = context.disk() / "engram"
        flags = ("--audit-log", setting)
        server = context.run_server(lambda: EngramNode("engram", directory, HEAP, flags=flags))
        fill_strings(server, KEYS)
        return server

    audited, plain = start("yes"), start("no")
    plain.name = "no audit"
    return [
        line
        for load in (replace(SET, pipeline=PIPELINE), replace(GET, pipeline=PIPELINE))
        for line in context.throughput(Side(audited, load), Side(plain, load), TARGET)
    ]
