"""Pipelined SET with a data key against the same servers without one."""

import secrets
from dataclasses import replace

from ..context import Context
from ..lines import Line, Target
from ..rounds import Side
from ..servers import EngramNode, EngramZones, Server
from ..sizes import HEAP
from .workloads import SET_LARGE, SET_PIPELINED

TARGET = Target(0.85)


def key_flags(context: Context) -> tuple[str, ...]:
    key = context.disk() / "data.key"
    key.write_text(secrets.token_hex(32) + "\n")
    return ("--data-key-file", str(key))


def compare_writes(context: Context, encrypted: Server, plain: Server) -> list[Line]:
    plain.name = "no key"
    return [
        line
        for load, target in (
            (SET_PIPELINED, TARGET),
            (replace(SET_PIPELINED, data_bytes=1 << 10), None),
            (SET_LARGE, None),
        )
        for line in context.throughput(Side(encrypted, load), Side(plain, load), target)
    ]


def one_node(context: Context) -> list[Line]:
    def start(*flags: str) -> Server:
        directory = context.disk() / "engram"
        return context.run_server(lambda: EngramNode("engram", directory, HEAP, flags=flags))

    return compare_writes(context, start(*key_flags(context)), start())


def three_zones(context: Context) -> list[Line]:
    def start(*flags: str) -> Server:
        common = ("--cluster-enabled", "no", "--heap", "1g")
        return context.run_server(lambda: EngramZones(context.disk() / "engram", *common, *flags))

    return compare_writes(context, start(*key_flags(context)), start())
