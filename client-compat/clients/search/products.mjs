// The documents and the command line that the programs share; see README.md.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

export const products = JSON.parse(readFileSync("products.json", "utf8"));
export const [first, second] = products;

export const bytes = (vector) => Buffer.from(new Float32Array(vector).buffer);

export function assertPrices(documents, expected) {
  assert.deepEqual(
    documents.map((document) => Number(document.price)),
    expected,
  );
}

/** Checks the cosine distance between the first two products. */
export function assertNeighbourDistance(distance) {
  assert.ok(Math.abs(Number(distance) - (1 - Math.cos(0.1))) < 1e-5, `distance ${distance}`);
}

/** Connects with the version of node-redis that a framework depends on. */
export function connectFor(framework, port) {
  const { createClient } = createRequire(import.meta.resolve(framework))("redis");
  return createClient({ url: `redis://127.0.0.1:${port}` }).connect();
}

export async function forEachTarget(check) {
  for (const target of process.argv.slice(2)) {
    const [mode, port] = target.split(":");
    await check(mode, Number(port));
    console.log(`ok ${target}`);
  }
}
