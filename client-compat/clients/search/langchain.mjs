// Uses both vector stores of LangChain.js; see README.md.
import assert from "node:assert/strict";
import { FluentRedisVectorStore, Num, RedisVectorStore, Tag, Text } from "@langchain/redis";
import { assertNeighbourDistance, assertPrices, connectFor } from "./products.mjs";
import { first, forEachTarget, products, second } from "./products.mjs";

const embed = (title) => products.find((product) => product.title === title).vector;
const model = {
  embedQuery: async (title) => embed(title),
  embedDocuments: async (titles) => titles.map(embed),
};
const documents = products.map(({ id, title, category, owner, price }) => ({
  pageContent: title,
  metadata: { id, category, owner, price, label: `in ${category} now` },
}));

async function expect(store, filter, prices) {
  const found = await store.similaritySearch(first.title, 3, filter);
  assertPrices(
    found.map((document) => document.metadata),
    prices,
  );
}

async function checkClassic(config) {
  const store = new RedisVectorStore(model, config);
  // The store numbers the second batch from num_docs.
  await store.addDocuments(documents.slice(0, 2));
  await store.addDocuments(documents.slice(2));
  await expect(store, undefined, [0, 10, 20]);
  await expect(store, ["hats", "coats"], [10, 20, 40]);
  assertNeighbourDistance((await store.similaritySearchWithScore(first.title, 2))[1][1]);
  // LangChain's node-redis 4 reads these replies by position.
  const { redisClient, indexName } = config;
  const { numDocs, hashIndexingFailures, percentIndexed } = await redisClient.ft.info(indexName);
  assert.deepEqual([numDocs, hashIndexingFailures, percentIndexed].map(Number), [12, 0, 1]);
  assert.equal((await redisClient.ft.profileSearch(indexName, "red")).results.total, 3);
  await store.delete({ ids: ["0"] });
  await expect(store, undefined, [10, 20, 30]);
  await store.delete({ deleteAll: true });
  assert.equal(await store.checkIndexExists(), false);
}

async function checkFluent(config) {
  const customSchema = [
    ...["id", "category", "owner"].map((name) => ({ name, type: "tag" })),
    { name: "price", type: "numeric" },
    { name: "label", type: "text" },
  ];
  const store = new FluentRedisVectorStore(model, { ...config, customSchema });
  await store.addDocuments(documents);
  await expect(store, Tag("id").eq(second.id), [10]);
  await expect(store, Tag("owner").eq(second.owner).and(Num("price").gt(10)), [30, 50, 70]);
  await expect(store, Text("label").match("coat").or(Num("price").eq(0)), [0, 20, 50]);
  await store.delete({ deleteAll: true });
  assert.deepEqual(await config.redisClient.keys("doc:*"), []);
}

await forEachTarget(async (mode, port) => {
  const redisClient = await connectFor("@langchain/redis", port);
  // The stores write a batch in one transaction, so with several shards its keys need a hash tag.
  const config = { redisClient, indexName: mode === "endpoint" ? "{langchain}" : "langchain" };
  await checkClassic(config);
  await checkFluent(config);
  await redisClient.quit();
});
