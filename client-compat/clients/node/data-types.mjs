// Uses time series, the sketches, vector sets and arrays through node-redis; see ../README.md.
import assert from "node:assert/strict";
import { createClient, createCluster } from "redis";

const [mode, port, protocol] = process.argv.slice(2);
const url = `redis://127.0.0.1:${port}`;
const RESP = Number(protocol);
const client =
  mode === "cluster" ? createCluster({ RESP, rootNodes: [{ url }] }) : createClient({ RESP, url });

const sample = (timestamp, value) => ({ timestamp, value });

/** The clone gives the client's maps a prototype, as the expected objects have. */
async function expect(reply, expected) {
  assert.deepEqual(structuredClone(await reply), expected);
}

async function expectFields(reply, expected) {
  const fields = await reply;
  await expect(
    Object.fromEntries(Object.keys(expected).map((name) => [name, fields[name]])),
    expected,
  );
}

async function oneSeries({ ts }) {
  const [raw, sums] = ["{t}raw", "{t}sums"];
  await ts.create(raw, { RETENTION: 1000, CHUNK_SIZE: 128, LABELS: { unit: "C" } });
  await ts.create(sums, { ENCODING: "UNCOMPRESSED" });
  await ts.createRule(raw, sums, "SUM", 10);
  await expect(ts.get(raw), null);
  const rows = [sample(1, 1.5), sample(2, 0.05), sample(11, 4)];
  await expect(ts.mAdd(rows.map((row) => ({ key: raw, ...row }))), [1, 2, 11]);
  await expect(ts.range(raw, "-", "+"), rows);
  await expect(ts.add(raw, 2, 2.5, { ON_DUPLICATE: "MAX" }), 2);
  await expect(ts.incrBy(raw, 3, { TIMESTAMP: 12 }), 12);
  await expect(ts.decrBy(raw, 1, { TIMESTAMP: 13 }), 13);
  const averages = { AGGREGATION: { type: "AVG", timeBucket: 10 } };
  await expect(ts.revRange(raw, "-", 12, averages), [sample(10, 5.5), sample(0, 2)]);
  const extremes = { AGGREGATION: { types: ["MIN", "MAX"], timeBucket: 100 } };
  await expect(ts.rangeMultiAggr(raw, "-", "+", extremes), [{ timestamp: 0, values: [1.5, 7] }]);
  await expect(ts.get(sums, { LATEST: true }), sample(10, 17));
  await ts.alter(raw, { DUPLICATE_POLICY: "LAST" });
  await expectFields(ts.info(raw), {
    totalSamples: 5,
    chunkSize: 128,
    duplicatePolicy: "last",
    labels: [{ name: "unit", value: "C" }],
    rules: [{ key: sums, timeBucket: 10, aggregationType: "SUM" }],
  });
  const { chunks } = await ts.infoDebug(raw);
  await expectFields(chunks[0], { startTimestamp: 1, endTimestamp: 13, samples: 5 });
  await ts.deleteRule(raw, sums);
  await expect(ts.del(raw, 0, 10), 2);
}

async function labelQueries({ ts }) {
  const sensors = Array.from({ length: 12 }, (_, n) => `sensor:${String(n).padStart(2, "0")}`);
  const labels = (n) => ({ kind: "sensor", side: "ab"[n % 2] });
  const forEachSensor = (value) => Object.fromEntries(sensors.map((key, n) => [key, value(n)]));
  for (const [n, key] of sensors.entries()) {
    await ts.add(key, 1, n, { LABELS: labels(n) });
  }
  // Only the endpoint takes keys of several slots.
  for (const batch of mode === "cluster" ? sensors.map((key) => [key]) : [sensors]) {
    const times = batch.map(() => 2);
    await expect(ts.mAdd(batch.map((key) => ({ key, ...sample(2, 0.5) }))), times);
  }
  const all = "kind=sensor";
  await expect(ts.queryIndex(all), sensors);
  const last = forEachSensor((n) => ({ labels: labels(n), sample: sample(2, 0.5) }));
  await expect(ts.mGetWithLabels(all), last);
  const ranges = forEachSensor((n) => [sample(1, n), sample(2, 0.5)]);
  await expect(ts.mRange("-", "+", all), ranges);
  const group = (side, sum) => ({
    labels: { side },
    sources: sensors.filter((_, n) => labels(n).side === side),
    samples: [sample(2, 3), sample(1, sum)],
  });
  await expect(ts.mRevRangeWithLabelsGroupBy("-", "+", all, { label: "side", REDUCE: "SUM" }), {
    "side=a": group("a", 30),
    "side=b": group("b", 36),
  });
}

async function cuckooFilter({ cf }) {
  await cf.reserve("seen", 1000, { BUCKETSIZE: 4, MAXITERATIONS: 10, EXPANSION: 2 });
  await expect(cf.add("seen", "a"), true);
  await expect(cf.addNX("seen", "a"), false);
  await expect(cf.insert("seen", ["a", "b"]), [true, true]);
  await expect(cf.insertNX("seen", ["b", "c"]), [0, 1]);
  await expect(cf.count("seen", "a"), 2);
  await expect(cf.del("seen", "b"), true);
  await expect(cf.exists("seen", "b"), false);
  await expectFields(cf.info("seen"), { "Bucket size": 4, "Number of items inserted": 3 });
}

async function countMinSketch({ cms }) {
  await cms.initByDim("{c}day", 200, 7);
  await cms.initByProb("{c}week", 0.01, 0.01);
  await expect(cms.incrBy("{c}day", { item: "a", incrementBy: 5 }), [5]);
  await cms.merge("{c}week", [{ name: "{c}day", weight: 7 }]);
  await expect(cms.query("{c}week", ["a", "b"]), [35, 0]);
  await expect(cms.info("{c}week"), { width: 200, depth: 7, count: 35 });
}

async function topK({ topK: top }) {
  await top.reserve("top", 2, { width: 1000, depth: 4, decay: 0.9 });
  await expect(top.add("top", ["a", "b", "b"]), [null, null, null]);
  await expect(top.incrBy("top", { item: "c", incrementBy: 5 }), ["a"]);
  await expect(top.query("top", ["a", "b"]), [false, true]);
  await expect(top.count("top", ["b"]), [2]);
  await expect(top.listWithCount("top"), [
    { item: "c", count: 5 },
    { item: "b", count: 2 },
  ]);
  await expect(top.info("top"), { k: 2, width: 1000, depth: 4, decay: 0.9 });
}

async function tDigest({ tDigest: digest }) {
  const key = "{d}all";
  await digest.create("{d}part", { COMPRESSION: 50 });
  await digest.add("{d}part", [1, 2, 3, 4, 5]);
  await digest.merge(key, "{d}part", { COMPRESSION: 200, OVERRIDE: true });
  await expect(digest.max(key), 5);
  await expect(digest.trimmedMean(key, 0.2, 0.8), 3);
  await expect(digest.quantile(key, [0.5, 1]), [3, 5]);
  await expect(digest.cdf(key, [3]), [0.5]);
  await expect(digest.rank(key, [0, 2]), [-1, 1]);
  await expect(digest.revRank(key, [2]), [3]);
  await expect(digest.byRank(key, [1, 5]), [2, Infinity]);
  await expect(digest.byRevRank(key, [1, 5]), [4, -Infinity]);
  await expectFields(digest.info(key), { Compression: 200, Observations: 5 });
  await digest.reset(key);
  await expect(digest.min(key), NaN);
}

async function vectorSet() {
  const [key, QUANT] = ["compass", "NOQUANT"];
  await expect(client.vAdd(key, [2, 0], "east", { QUANT, SETATTR: { n: 1 } }), true);
  await expect(client.vAdd(key, [0, 1], "north", { QUANT }), true);
  await expect(client.vAdd(key, [-1, 0], "west", { QUANT, CAS: true, EF: 50 }), true);
  await expect(client.vSetAttr(key, "west", { n: 3 }), true);
  await expect(client.vGetAttr(key, "west"), { n: 3 });
  await expect(client.vDim(key), 2);
  await expect(client.vSimWithScores(key, [1, 0]), { east: 1, north: 0.5, west: 0 });
  await expect(client.vSim(key, "east", { FILTER: ".n > 1" }), ["west"]);
  await expect(client.vEmb(key, "east"), [2, 0]);
  await expectFields(client.vEmbRaw(key, "east"), { quantization: "f32", l2Norm: 2 });
  await expect(client.vLinksWithScores(key, "east"), [{ north: 0.5, west: 0 }]);
  await expectFields(client.vInfo(key), { "quant-type": "f32", size: 3, "attributes-count": 2 });
  await expect(client.vRem(key, "north"), true);
  await expect(client.vCard(key), 2);
  await expect(client.vRange(key, "(east", "+"), ["west"]);
  await expect((await client.vRandMember(key, 5)).sort(), ["east", "west"]);
}

async function array() {
  const key = "cells";
  await expect(client.arSet(key, 1, ["3", "4"]), 2);
  await expect(client.arMSet(key, { 1000: "far" }), 1);
  await expect(client.arGet(key, 1000), "far");
  await expect(client.arMGet(key, [2, 3]), ["4", null]);
  await expect(client.arGetRange(key, 0, 2), [null, "3", "4"]);
  await expect(client.arScan(key, 2, 2000, { LIMIT: 1 }), [{ index: 2, value: "4" }]);
  const far = [{ index: 1000, value: "far" }];
  await expect(client.arGrepWithValues(key, "-", "+", [["GLOB", "f*"]]), far);
  await expect(client.arOp(key, 0, 2000, "SUM"), "7");
  await expectFields(client.arInfo(key, { FULL: true }), { count: 3, len: 1001 });
  await expect(client.arDel(key, 1000), 1);
  await expect(client.arLen(key), 3);
  await expect(client.arDelRange(key, [[0, 1]]), 1);
  await expect(client.arCount(key), 1);
  await expect(client.arSeek(key, 5), 1);
  await expect(client.arInsert(key, ["x", "y"]), 6);
  await expect(client.arNext(key), 7);
  await expect(client.arRing("ring", 2, ["a", "b", "c"]), 0);
  await expect(client.arLastItems("ring", 2, { REV: true }), ["c", "b"]);
}

await client.connect();
await oneSeries(client);
await labelQueries(client);
await cuckooFilter(client);
await countMinSketch(client);
await topK(client);
await tDigest(client);
await vectorSet();
await array();
await client.close();
console.log("ok");
