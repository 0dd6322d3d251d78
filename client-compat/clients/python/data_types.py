"""Uses time series, the sketches and vector sets through redis-py; see ../README.md."""

import math
import struct
import sys
from typing import Any

import redis
from redis.commands.vectorset.commands import QuantizationOptions

MODE, PORT, PROTOCOL = sys.argv[1:]
SENSORS = [f"sensor:{number:02}" for number in range(12)]


def expect(actual: Any, expected: Any) -> None:
    assert actual == expected, f"{actual!r} instead of {expected!r}"


def parsed_or_raw(resp2: Any, resp3: Any) -> Any:
    """redis-py parses most replies of RESP2, and returns those of RESP3 as they are."""
    return resp2 if PROTOCOL == "2" else resp3


def samples(rows: Any) -> list[tuple[int, float]]:
    return [(time, value) for time, value in rows]


def by_key(reply: Any) -> list[tuple[str, Any]]:
    parts = reply if isinstance(reply, list) else [reply]
    return [item for part in parts for item in part.items()]


def one_series(client: Any) -> None:
    ts = client.ts()
    raw, sums = "{t}raw", "{t}sums"
    assert ts.create(raw, retention_msecs=1000, chunk_size=128, labels={"unit": "C"})
    assert ts.create(sums, uncompressed=True)
    assert ts.createrule(raw, sums, "sum", 10)
    assert not ts.get(raw)
    expect(ts.madd([(raw, 1, 1.5), (raw, 2, 0.05), (raw, 11, 4)]), [1, 2, 11])
    expect(ts.add(raw, 2, 2.5, labels={"unit": "C"}, on_duplicate="max"), 2)
    expect((ts.incrby(raw, 3, timestamp=12), ts.decrby(raw, 1, timestamp=13)), (12, 13))
    expect(samples(ts.range(raw, "-", 11)), [(1, 1.5), (2, 2.5), (11, 4)])
    averages = ts.revrange(raw, "-", 12, aggregation_type="avg", bucket_size_msec=10)
    expect(samples(averages), [(10, 5.5), (0, 2)])
    expect(samples([ts.get(sums), ts.get(sums, latest=True)]), [(0, 4), (10, 17)])
    assert ts.alter(raw, duplicate_policy="last")
    info = ts.info(raw)
    expect(info[parsed_or_raw("total_samples", "totalSamples")], 5)
    expect(info[parsed_or_raw("chunk_size", "chunkSize")], 128)
    expect(info[parsed_or_raw("duplicate_policy", "duplicatePolicy")], "last")
    expect(info["labels"], {"unit": "C"})
    expect(info["rules"], parsed_or_raw([[sums, 10, "SUM", 0]], {sums: [10, "SUM", 0]}))
    assert ts.deleterule(raw, sums)
    expect(ts.delete(raw, 0, 10), 2)


def label_queries(client: Any) -> None:
    ts = client.ts()
    for number, key in enumerate(SENSORS):
        ts.add(key, 1, number, labels={"kind": "sensor", "side": "ab"[number % 2]})
    # Only the endpoint takes keys of several slots.
    batches = [[key] for key in SENSORS] if MODE == "cluster" else [SENSORS]
    for batch in batches:
        expect(ts.madd([(key, 2, 0.5) for key in batch]), [2] * len(batch))
    refusal, time = ts.madd([(SENSORS[0], 2, 9), (SENSORS[0], 0, 0)])
    assert isinstance(refusal, redis.ResponseError), refusal
    expect((time, ts.delete(SENSORS[0], 0, 0)), (0, 1))

    expect(list(ts.queryindex(["kind=sensor"])), SENSORS)
    last = parsed_or_raw([{"side": "b"}, 2, 0.5], [{"side": "b"}, [2, 0.5]])
    odd = by_key(ts.mget(["side=b"], select_labels=["side"]))
    expect(odd, [(key, last) for key in SENSORS[1::2]])
    ranges = by_key(ts.mrange("-", "+", ["kind=sensor"], with_labels=True))
    expect(
        [(key, series[0]["kind"], samples(series[-1])) for key, series in ranges],
        [(key, "sensor", [(1, number), (2, 0.5)]) for number, key in enumerate(SENSORS)],
    )
    groups = by_key(ts.mrevrange("-", "+", ["kind=sensor"], groupby="side", reduce="sum"))
    expect(
        [(name, samples(group[-1])) for name, group in groups],
        [("side=a", [(2, 3), (1, 30)]), ("side=b", [(2, 3), (1, 36)])],
    )


def cuckoo_filter(client: Any) -> None:
    cf = client.cf()
    assert cf.create("seen", 1000, expansion=2, bucket_size=4, max_iterations=10)
    expect((cf.add("seen", "a"), cf.addnx("seen", "a")), (1, 0))
    expect((cf.insert("seen", ["a", "b"]), cf.insertnx("seen", ["b", "c"])), ([1, 1], [0, 1]))
    expect((cf.count("seen", "a"), cf.delete("seen", "b"), cf.exists("seen", "c")), (2, 1, 1))
    expect(cf.mexists("seen", "a", "b"), [1, 0])
    expect(cf.info("seen")[parsed_or_raw("insertedNum", "Number of items inserted")], 3)


def count_min_sketch(client: Any) -> None:
    cms = client.cms()
    assert cms.initbydim("{c}day", 200, 7) and cms.initbyprob("{c}week", 0.01, 0.01)
    expect(cms.incrby("{c}day", ["a", "b"], [5, 3]), [5, 3])
    assert cms.merge("{c}week", 1, ["{c}day"], ["7"])
    expect(cms.query("{c}week", "a", "b", "c"), [35, 21, 0])
    info = cms.info("{c}week")
    expect((info["width"], info["depth"], info["count"]), (200, 7, 56))


def top_k(client: Any) -> None:
    topk = client.topk()
    assert topk.reserve("top", 2, 1000, 4, 0.9)
    expect(topk.add("top", "a", "b", "b"), [None, None, None])
    expect(topk.incrby("top", ["c"], [5]), ["a"])
    expect(topk.query("top", "a", "b"), [0, 1])
    expect(topk.list("top", withcount=True), ["c", 5, "b", 2])
    info = topk.info("top")
    expect((info["k"], float(info["decay"])), (2, 0.9))


def t_digest(client: Any) -> None:
    digest, key = client.tdigest(), "{d}all"
    assert digest.create("{d}part", 50) and digest.add("{d}part", [1, 2, 3, 4, 5])
    assert digest.merge(key, 1, "{d}part", compression=200, override=True)
    expect((digest.min(key), digest.max(key), digest.trimmed_mean(key, 0.2, 0.8)), (1, 5, 3))
    expect((digest.quantile(key, 0.5, 1), digest.cdf(key, 3)), ([3, 5], [0.5]))
    expect((digest.rank(key, 0, 2), digest.revrank(key, 2)), ([-1, 1], [3]))
    expect((digest.byrank(key, 1, 5), digest.byrevrank(key, 1)), ([2, math.inf], [4]))
    expect(digest.info(key)[parsed_or_raw("compression", "Compression")], 200)
    assert digest.reset(key) and math.isnan(digest.min(key))


def vector_set(client: Any) -> None:
    vset, key, exact = client.vset(), "compass", QuantizationOptions.NOQUANT
    assert vset.vadd(key, [2, 0], "east", quantization=exact, attributes={"n": 1})
    assert vset.vadd(key, struct.pack("<2f", 0, 1), "north", quantization=exact)
    assert vset.vadd(key, [-1, 0], "west", quantization=exact, cas=True, ef=50)
    assert vset.vsetattr(key, "west", {"n": 3})
    expect((vset.vcard(key), vset.vdim(key), vset.vgetattr(key, "west")), (3, 2, {"n": 3}))
    expect(vset.vsim(key, [1, 0], with_scores=True), {"east": 1, "north": 0.5, "west": 0})
    far = vset.vsim(key, "east", with_scores=True, with_attribs=True, filter=".n > 1")
    expect(far, {"west": {"score": 0, "attributes": {"n": 3}}})
    expect(vset.vemb(key, "east"), [2, 0])
    stored = {"quantization": "f32", "raw": struct.pack("<2f", 1, 0), "l2": 2}
    expect(vset.vemb(key, "east", raw=True), stored)
    expect(vset.vlinks(key, "east", with_scores=True), [{"north": 0.5, "west": 0}])
    info = vset.vinfo(key)
    expect((info["quant-type"], info["size"], info["attributes-count"]), ("f32", 3, 2))
    assert vset.vrem(key, "north")
    expect(vset.vrange(key, "(east", "+"), ["west"])
    expect(sorted(vset.vrandmember(key, 5)), ["east", "west"])


def main() -> None:
    kind: Any = redis.RedisCluster if MODE == "cluster" else redis.Redis
    with kind("127.0.0.1", int(PORT), protocol=int(PROTOCOL), decode_responses=True) as client:
        one_series(client)
        label_queries(client)
        cuckoo_filter(client)
        count_min_sketch(client)
        top_k(client)
        t_digest(client)
        vector_set(client)
    print("ok")


if __name__ == "__main__":
    main()
