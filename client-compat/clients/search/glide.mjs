// Searches hashes with Valkey GLIDE, in RESP2 and RESP3; see README.md.
import assert from "node:assert/strict";
import { GlideClient, GlideClusterClient, GlideFt, ProtocolVersion } from "@valkey/valkey-glide";
import { assertNeighbourDistance, assertPrices, bytes } from "./products.mjs";
import { first, forEachTarget, products, second } from "./products.mjs";

const INDEX = "glide";
const key = (product) => `${INDEX}:${product.id}`;
const toObject = (record) => Object.fromEntries(record.map(({ key, value }) => [key, value]));
const returnFields = [{ fieldIdentifier: "price" }, { fieldIdentifier: "distance" }];
const params = [{ key: "vector", value: bytes(first.vector) }];

async function find(client, query, order = { sortby: "price" }) {
  const [, rows] = await GlideFt.search(client, INDEX, query, { returnFields, params, ...order });
  return rows.map((row) => toObject(row.value));
}

async function store(client) {
  const attributes = { algorithm: "HNSW", dimensions: 2, distanceMetric: "COSINE" };
  const schema = [
    ...["id", "category", "owner"].map((name) => ({ type: "TAG", name })),
    { type: "TEXT", name: "title" },
    { type: "NUMERIC", name: "price" },
    { type: "VECTOR", name: "vector", attributes },
  ];
  await GlideFt.create(client, INDEX, schema, { dataType: "HASH", prefixes: [`${INDEX}:`] });
  for (const product of products) {
    const fields = { ...product, price: `${product.price}`, vector: bytes(product.vector) };
    await client.hset(key(product), fields);
  }
  assert.ok((await GlideFt.list(client)).includes(INDEX));
  assert.equal(Number((await GlideFt.info(client, INDEX)).num_docs), products.length);
}

async function query(client) {
  assertPrices(await find(client, "running"), [0, 60]);
  assertPrices(await find(client, `-@id:{${first.id}} @price:[0 10]`), [10]);
  assertPrices(await find(client, `@id:{${second.id}}`), [10]);
  assertPrices(await find(client, `@owner:{${second.owner}} @price:[(10 50]`), [30, 50]);
  const nearest = await find(client, "*=>[KNN 3 @vector $vector AS distance]", {});
  assertPrices(nearest, [0, 10, 20]);
  assertNeighbourDistance(nearest[1].distance);
  assertPrices(await find(client, "@category:{hats}=>[KNN 2 @vector $vector]", {}), [10, 40]);
  assert.equal((await GlideFt.search(client, INDEX, "red", { count: true }))[0], 3);
  const [[total], profile] = await GlideFt.profileSearch(client, INDEX, "red", { returnFields });
  assert.equal(total, 3);
  assert.ok(profile["Total profile time"] > 0);
  const reducers = [{ function: "SUM", args: ["@price"], name: "price" }];
  const clauses = [
    { type: "GROUPBY", properties: ["@category"], reducers },
    { type: "SORTBY", properties: [{ property: "@price", order: "ASC" }] },
  ];
  const groups = await GlideFt.aggregate(client, INDEX, "*", { clauses });
  assertPrices(groups.map(toObject), [180, 220, 260]);
  await GlideFt.aliasadd(client, INDEX, "glide-alias");
  assert.equal(toObject(await GlideFt.aliaslist(client))["glide-alias"], INDEX);
}

async function change(client) {
  await client.hset(key(second), { title: "red cap", price: "15" });
  await client.del([key(first)]);
  assertPrices(await find(client, "red"), [15, 40, 80]);
  await GlideFt.dropindex(client, INDEX);
  await assert.rejects(find(client, "*"), /not found/);
  assert.equal(await client.del(products.map(key)), products.length - 1);
}

await forEachTarget(async (mode, port) => {
  for (const protocol of [ProtocolVersion.RESP2, ProtocolVersion.RESP3]) {
    const client = await (mode === "cluster" ? GlideClusterClient : GlideClient).createClient({
      addresses: [{ host: "127.0.0.1", port }],
      protocol,
      // The defaults are too short for a loaded test machine.
      requestTimeout: 20_000,
      advancedConfiguration: { connectionTimeout: 20_000 },
    });
    for (const step of [store, query, change]) {
      await step(client);
    }
    client.close();
  }
});
