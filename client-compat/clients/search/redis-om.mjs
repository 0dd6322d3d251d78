// Searches JSON documents and hashes with Redis OM, which sends dialect 1; see README.md.
import assert from "node:assert/strict";
import { Repository, Schema } from "redis-om";
import { assertPrices, connectFor, first, forEachTarget, products, second } from "./products.mjs";

const FIELDS = {
  id: { type: "string" },
  title: { type: "text" },
  owner: { type: "string" },
  labels: { type: "string[]" },
  price: { type: "number", sortable: true },
  cheap: { type: "boolean" },
  added: { type: "date" },
  place: { type: "point" },
};
const day = (number) => new Date(Date.UTC(2026, 0, 1 + number));

async function check(repository) {
  // This first drops the index, and recognizes a missing one by the text of the error.
  await repository.createIndex();
  for (const [number, { id, title, owner, category, price }] of products.entries()) {
    const place = { longitude: 13 + number / 10, latitude: 52 };
    const derived = { labels: [category, "on sale"], cheap: price < 20, added: day(number), place };
    await repository.save(id, { id, title, owner, price, ...derived });
  }
  const where = (field) => repository.search().where(field);
  const expect = async (search, prices) =>
    assertPrices(await search.sortAscending("price").return.all({ pageSize: 2 }), prices);

  assert.equal(await repository.search().return.count(), products.length);
  await expect(where("id").equals(second.id), [10]);
  await expect(where("owner").equals(second.owner).and("price").between(20, 50), [30, 50]);
  await expect(where("title").matches("running"), [0, 60]);
  await expect(where("title").matches("wool red"), [80]);
  await expect(where("title").matchesExactly("wool hat"), [10]);
  await expect(where("title").matches("wintr", { fuzzyMatching: true }), [50]);
  await expect(where("labels").contains("hats").and("title").does.not.match("red"), [10, 70, 100]);
  await expect(where("cheap").true().or("added").after(day(10)), [0, 10, 110]);
  const near = (circle) => circle.origin(13, 52).radius(15).kilometers;
  await expect(where("place").inRadius(near), [0, 10, 20]);
  assert.equal((await where("labels").contains("on sale").return.max("price")).price, 110);

  const fetched = await repository.fetch(second.id);
  await repository.save(Object.assign(fetched, { title: "red cap", price: 15, cheap: false }));
  await repository.remove(first.id);
  await expect(where("title").matches("red").and("cheap").false(), [15, 40, 80]);
  await repository.dropIndex();
  await assert.rejects(repository.search().return.count(), /No such index/);
  await repository.remove(products.map((product) => product.id));
}

await forEachTarget(async (mode, port) => {
  const client = await connectFor("redis-om", port);
  for (const dataStructure of ["JSON", "HASH"]) {
    await check(new Repository(new Schema("om", FIELDS, { dataStructure }), client));
  }
  await client.quit();
});
