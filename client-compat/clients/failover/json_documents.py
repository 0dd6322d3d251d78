"""Uses the JSON and Bloom filter API of redis-py's cluster client; see ../README.md."""

import os
import time
from pathlib import Path
from typing import Any

import redis
from redis.cluster import ClusterNode, RedisCluster

PROTOCOL = int(os.environ["PROTOCOL"])
KEY = f"{{redis-py{PROTOCOL}}}"


def check(client: Any) -> None:
    api = client.json()
    other = KEY + "other"
    document = {"name": "Zoë", "n": 1, "on": True, "tags": ["a"], "inner": {"n": 2.5}}
    assert api.set(KEY, "$", document)
    assert api.set(KEY, "$", {}, nx=True) is None
    assert api.get(KEY) == document
    assert api.get(KEY, "$..n") == [1, 2.5]
    assert api.numincrby(KEY, "$..n", 2) == [3, 4.5]
    assert api.type(KEY, "$.n") == (["integer"] if PROTOCOL == 2 else [["integer"]])
    assert api.toggle(KEY, "$.on") == [0]
    assert api.strappend(KEY, "!", "$.name") == [5]
    assert api.arrappend(KEY, "$.tags", "c") == [2]
    assert api.arrinsert(KEY, "$.tags", 1, "b") == [3]
    assert api.arrindex(KEY, "$.tags", "c") == [2]
    assert api.arrpop(KEY, ".tags") == "c"
    assert api.arrtrim(KEY, "$.tags", 1, 1) == [1]
    assert api.merge(KEY, "$", {"on": None})
    assert api.objkeys(KEY) == ["name", "n", "tags", "inner"]
    assert api.mset([(other, "$", {"tags": []}), (KEY, "$.n", 0)])
    assert api.mget([KEY, other, KEY + "absent"], ".tags") == [["b"], [], None]
    assert api.clear(KEY, "$.inner") == 1
    assert api.delete(other) == 1
    bloom = client.bf()
    assert bloom.madd(other, "x", "x") == [1, 0]
    assert bloom.mexists(other, "x", "y") == [1, 0]
    assert client.delete(other) == 1


def main() -> None:
    nodes = [ClusterNode("127.0.0.1", int(port)) for port in os.environ["PORTS"].split(",")]
    client: Any = RedisCluster(startup_nodes=nodes, decode_responses=True, protocol=PROTOCOL)
    check(client)
    acknowledged = 0
    checked_again = False
    while True:
        try:
            [count] = client.json().numincrby(KEY, "$.n", 1)
        except (redis.RedisError, redis.exceptions.RedisClusterException) as error:
            print(repr(error), flush=True)
        else:
            assert count > acknowledged, "an acknowledged edit was lost"
            acknowledged = count
            print("acknowledged", count, flush=True)
            if not checked_again and Path(os.environ["GATE"]).exists():
                check(client)
                acknowledged, checked_again = 0, True
                print("checked 2", flush=True)
        time.sleep(0.05)


if __name__ == "__main__":
    main()
