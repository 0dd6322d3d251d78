"""Every command family on one node, on small and on large values, against the faster peer."""

from dataclasses import dataclass

from ..clients import command, fill
from ..context import Context
from ..lines import Line, Target
from ..resp import Resp, is_write
from ..rounds import Side
from ..servers import EngramNode, Server
from ..sizes import LARGE_HEAP
from .workloads import PIPELINE, start_peers

SMALL_KEYS = 10_000
SMALL_ELEMENTS = 16
LEVEL = Target(0.9)
TEN_KEYS = " ".join(["{key}"] * 10)


@dataclass(frozen=True)
class Family:
    """Requests with the fields `key`, and `member` and `number` for one element of it."""

    name: str
    # Adds one element.
    fill: str
    # Each leaves the value about as large as it was.
    requests: tuple[str, ...]


FAMILIES = (
    Family(
        "hash",
        "HSET {key} {member} value",
        ("HGET {key} {member}", "HRANDFIELD {key}", "HSCAN {key} 0", "HSET {key} {member} other"),
    ),
    Family(
        "set",
        "SADD {key} {member}",
        ("SISMEMBER {key} {member}", "SRANDMEMBER {key}", "SADD {key} {member}"),
    ),
    Family(
        "zset",
        "ZADD {key} {number} {member}",
        (
            "ZSCORE {key} {member}",
            "ZRANK {key} {member}",
            "ZRANGEBYSCORE {key} {number} +inf LIMIT 0 10",
            "ZINCRBY {key} 1 {member}",
        ),
    ),
    Family(
        "list",
        "RPUSH {key} {member}",
        ("LRANGE {key} 0 9", "LINDEX {key} -1", "LSET {key} 0 {member}", "RPOPLPUSH {key} {key}"),
    ),
    Family(
        "stream",
        "XADD {key} * field {member}",
        ("XRANGE {key} - + COUNT 10", "XLEN {key}", "XADD {key} MAXLEN ~ {size} * field value"),
    ),
    Family(
        "geo",
        "GEOADD {key} {number}e-5 {number}e-5 {member}",
        (
            "GEOPOS {key} {member}",
            "GEOSEARCH {key} FROMMEMBER {member} BYRADIUS 10 m COUNT 5",
            "GEOADD {key} {number}e-5 {number}e-5 {member}",
        ),
    ),
    Family("hll", "PFADD {key} {member}", ("PFCOUNT {key}", "PFADD {key} {member}")),
    Family(
        "bitmap",
        "SETBIT {key} {size} 1",
        ("GETBIT {key} 7", "BITCOUNT {key} 0 63", "BITFIELD {key} INCRBY u8 0 1"),
    ),
)

# On short strings, among many keys.
KEY_REQUESTS = (
    "GET {key}",
    "MGET " + TEN_KEYS,
    "GETRANGE {key} 8 15",
    "EXISTS {key}",
    "TTL {key}",
    "SCAN 0 COUNT 10",
    "MSET " + TEN_KEYS.replace("{key}", "{key} value"),
    "INCR counter:{number}",
    "APPEND log:{number} x",
    "EXPIRE {key} 86400",
    "SET gone:{seq} x ; DEL gone:{seq}",
    "PUBLISH channel:{number} message",
    "PING",
)
# Sent for every key before a command is measured. Otherwise the server with the longer warm-up
# would update keys while its peers still create them.
PREPARATIONS = {
    "GET": "SET key:{seq} {data}",
    "MSET": "SET key:{seq} value",
    "INCR": "SET counter:{seq} 1",
    "APPEND": "APPEND log:{seq} x",
    "EXPIRE": "EXPIRE key:{seq} 86400",
}


def _fill(servers: list[Server], request: str, count: int) -> None:
    for server in servers:
        fill(server, request, count)


def _flush(servers: list[Server]) -> None:
    for server in servers:
        with Resp(server.port) as client:
            client.ask("FLUSHALL")


def _line(context: Context, servers: list[Server], request: str, values: str, keys: int) -> Line:
    words = request.split()
    name = " and ".join(each.split()[0] for each in request.split(";"))
    writes = is_write(servers[0].port, words[0])
    load = command(f"{name}, {values}", PIPELINE, keys, *words, writes=writes)
    rounds = context.measure([Side(server, load) for server in servers])
    return rounds.against(*(peer.name for peer in servers[1:]), target=LEVEL)


def _small(context: Context, servers: list[Server], family: Family) -> list[Line]:
    """Each request names a random key, and the same element of it."""
    for element in range(SMALL_ELEMENTS):
        fields = {"member": f"m:{element}", "number": f"{element:012}", "size": SMALL_ELEMENTS}
        _fill(servers, family.fill.format(key="small:{seq}", **fields), SMALL_KEYS)
    values = f"{family.name} of {SMALL_ELEMENTS}"
    return [
        _line(context, servers, request.format(key="small:{number}", **fields), values, SMALL_KEYS)
        for request in family.requests
    ]


def _large(context: Context, servers: list[Server], family: Family) -> list[Line]:
    """Each request names the same key, and a random element of it."""
    size = context.sizes.keys
    fill = family.fill.format(key="large", member="m:{seq}", number="{seq}", size=size)
    _fill(servers, fill, size)
    fields = {"key": "large", "member": "m:{number}", "number": "{number}", "size": size}
    return [
        _line(context, servers, request.format(**fields), f"{family.name} of {size:,}", size)
        for request in family.requests
    ]


def sweep(context: Context) -> list[Line]:
    ours = context.run_server(lambda: EngramNode("engram", context.disk() / "engram", LARGE_HEAP))
    servers = [ours, *start_peers(context)]
    keys = context.sizes.keys
    for server in servers:
        context.prepare(server)
    lines = []
    for request in KEY_REQUESTS:
        if preparation := PREPARATIONS.get(request.split()[0]):
            _fill(servers, preparation, keys)
        lines.append(_line(context, servers, request, f"{keys:,} keys", keys))
    for family in FAMILIES:
        _flush(servers)
        lines += _small(context, servers, family) + _large(context, servers, family)
    return lines
