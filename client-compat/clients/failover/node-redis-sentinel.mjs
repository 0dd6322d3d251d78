// Writes through node-redis' Sentinel client and prints a line for each acknowledged write.
import { setTimeout } from "node:timers/promises";
import { createSentinel } from "redis";

const redis = createSentinel({
  name: "mymaster",
  sentinelRootNodes: process.env.SENTINELS.split(",").map((port) => ({
    host: "127.0.0.1",
    port: +port,
  })),
});
redis.on("error", (error) => console.log("error", error.message));
await redis.connect();

for (;;) {
  try {
    console.log("wrote", await redis.incr("node-redis"));
  } catch (error) {
    console.log("failed", error.message);
  }
  await setTimeout(20);
}
