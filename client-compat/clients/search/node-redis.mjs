// Searches hashes with node-redis, in RESP2 and RESP3; see README.md.
import assert from "node:assert/strict";
import { createClient, createCluster } from "redis";
import { assertNeighbourDistance, assertPrices, bytes } from "./products.mjs";
import { first, forEachTarget, products, second } from "./products.mjs";

const INDEX = "node-redis";
const key = (product) => `${INDEX}:${product.id}`;

async function find(client, query, options = { SORTBY: "price" }) {
  const RETURN = ["price", "distance"];
  const PARAMS = { vector: bytes(first.vector) };
  const { documents } = await client.ft.search(INDEX, query, { RETURN, PARAMS, ...options });
  return documents.map((document) => document.value);
}

async function store(client) {
  const vector = { ALGORITHM: "HNSW", TYPE: "FLOAT32", DIM: 2, DISTANCE_METRIC: "COSINE" };
  const schema = {
    id: "TAG",
    title: "TEXT",
    category: "TAG",
    owner: "TAG",
    price: { type: "NUMERIC", SORTABLE: true },
    vector: { type: "VECTOR", ...vector },
  };
  await client.ft.create(INDEX, schema, { ON: "HASH", PREFIX: `${INDEX}:` });
  for (const product of products) {
    await client.hSet(key(product), { ...product, vector: bytes(product.vector) });
  }
  assert.ok([...(await client.ft._list())].includes(INDEX));
  const info = await client.ft.info(INDEX);
  assert.equal(Number(info.num_docs), products.length);
  assert.equal(info.attributes.length, 6);
}

async function query(client) {
  assertPrices(await find(client, "running"), [0, 60]);
  assertPrices(await find(client, `@id:{${second.id}}`), [10]);
  assertPrices(await find(client, `@owner:{${second.owner}} @price:[(10 50]`), [30, 50]);
  const nearest = await find(client, "*=>[KNN 3 @vector $vector AS distance]", {});
  assertPrices(nearest, [0, 10, 20]);
  assertNeighbourDistance(nearest[1].distance);
  assertPrices(await find(client, "(wool)=>[KNN 1 @vector $vector]"), [10]);
  assertPrices(await find(client, "@vector:[VECTOR_RANGE 0.03 $vector]"), [0, 10, 20]);
  const page = { SORTBY: { BY: "price", DIRECTION: "DESC" }, LIMIT: { from: 1, size: 1 } };
  const { total, documents } = await client.ft.searchNoContent(INDEX, "*", page);
  assert.deepEqual([total, documents], [products.length, [key(products[10])]]);
  const profiled = await client.ft.profileSearch(INDEX, "red", { RETURN: "price" });
  assert.equal(profiled.results.total, 3);
  const categories = [...(await client.ft.tagVals(INDEX, "category"))];
  assert.deepEqual(categories.sort(), ["coats", "hats", "shoes"]);
}

async function aggregate(client) {
  const REDUCE = { type: "SUM", property: "@price", AS: "price" };
  const byPrice = { type: "SORTBY", BY: "@price", MAX: 100 };
  const STEPS = [{ type: "GROUPBY", properties: "@category", REDUCE }, byPrice];
  assertPrices((await client.ft.aggregate(INDEX, "*", { STEPS })).results, [180, 220, 260]);
  let page = await client.ft.aggregateWithCursor(INDEX, "*", { STEPS: [byPrice], COUNT: 5 });
  const rows = [...page.results];
  assert.equal(rows.length, 5);
  while (Number(page.cursor) !== 0) {
    page = await client.ft.cursorRead(INDEX, page.cursor);
    rows.push(...page.results);
  }
  assertPrices(
    rows,
    products.map((product) => product.price),
  );
}

async function change(client) {
  await client.hSet(key(second), { title: "red cap", price: 15 });
  await client.del(key(first));
  assertPrices(await find(client, "red"), [15, 40, 80]);
  await client.ft.dropIndex(INDEX, { DD: true });
  assert.equal(await client.exists(key(second)), 0);
  await assert.rejects(find(client, "*"), /No such index/);
}

await forEachTarget(async (mode, port) => {
  const url = `redis://127.0.0.1:${port}`;
  for (const RESP of [2, 3]) {
    const client =
      mode === "cluster"
        ? createCluster({ RESP, rootNodes: [{ url }] })
        : createClient({ RESP, url });
    await client.connect();
    for (const step of [store, query, aggregate, change]) {
      await step(client);
    }
    await client.close();
  }
});
