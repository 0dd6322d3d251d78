// Uses the JSON and Bloom filter API of node-redis' cluster client; see ../README.md.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { createCluster } from "redis";

const protocol = Number(process.env.PROTOCOL);
const key = `{node-redis${protocol}}`;
const other = `${key}other`;
const client = createCluster({
  RESP: protocol,
  rootNodes: process.env.PORTS.split(",").map((port) => ({ url: `redis://127.0.0.1:${port}` })),
  defaults: { socket: { connectTimeout: 1000, reconnectStrategy: () => 50 } },
  commandOptions: { timeout: 1000 },
});
client.on("error", () => {});
await client.connect();

async function check() {
  const { json, bf } = client;
  const document = { name: "Zoë", n: 1, on: true, tags: ["a"], inner: { n: 2.5 } };
  assert.equal(await json.set(key, "$", document), "OK");
  assert.equal(await json.set(key, "$", {}, { condition: "NX" }), null);
  assert.deepEqual(await json.get(key), document);
  assert.deepEqual(await json.get(key, { path: "$..n" }), [1, 2.5]);
  assert.deepEqual(await json.numIncrBy(key, "$..n", 2), [3, 4.5]);
  assert.deepEqual(await json.type(key, { path: "$.n" }), ["integer"]);
  assert.equal(await json.type(key), "object");
  assert.deepEqual(await json.toggle(key, "$.on"), [0]);
  assert.deepEqual(await json.strAppend(key, "!", { path: "$.name" }), [5]);
  assert.deepEqual(await json.arrAppend(key, "$.tags", "c"), [2]);
  assert.deepEqual(await json.arrInsert(key, "$.tags", 1, "b"), [3]);
  assert.deepEqual(await json.arrIndex(key, "$.tags", "c"), [2]);
  assert.deepEqual(await json.arrPop(key, { path: "$.tags" }), ["c"]);
  assert.deepEqual(await json.arrTrim(key, "$.tags", 1, 1), [1]);
  assert.equal(await json.merge(key, "$", { on: null }), "OK");
  assert.deepEqual(await json.objKeys(key), ["name", "n", "tags", "inner"]);
  const entries = [
    { key: other, path: "$", value: { tags: [] } },
    { key, path: "$.n", value: 0 },
  ];
  assert.equal(await json.mSet(entries), "OK");
  assert.deepEqual(await json.mGet([key, other, `${key}absent`], ".tags"), [["b"], [], null]);
  assert.equal(await json.clear(key, { path: "$.inner" }), 1);
  assert.equal(await json.del(other), 1);
  assert.deepEqual(await bf.mAdd(other, ["x", "x"]), [true, false]);
  assert.deepEqual(await bf.mExists(other, ["x", "y"]), [true, false]);
  assert.equal(await client.del(other), 1);
}

await check();
let acknowledged = 0;
let checkedAgain = false;
for (;;) {
  const reply = await client.json.numIncrBy(key, "$.n", 1).catch((error) => {
    console.log(String(error));
  });
  if (reply) {
    assert.ok(reply[0] > acknowledged, "an acknowledged edit was lost");
    acknowledged = reply[0];
    console.log(`acknowledged ${acknowledged}`);
    if (!checkedAgain && existsSync(process.env.GATE)) {
      await check();
      acknowledged = 0;
      checkedAgain = true;
      console.log("checked 2");
    }
  }
  await pause(50);
}
