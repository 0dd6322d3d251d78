// Runs counting loops with ioredis or node-redis at their defaults; see ../README.md.
import { setTimeout } from "node:timers/promises";
import { Redis } from "ioredis";
import { createClient } from "redis";

function ioredis(port, onError) {
  const db = new Redis(port, "127.0.0.1").on("error", onError);
  async function execute(batch, commands) {
    commands.forEach((words) => batch.call(...words));
    const results = await batch.exec();
    const failure = results.find(([error]) => error);
    if (failure) throw failure[0];
    return results.map(([, reply]) => reply);
  }
  return {
    call: (words) => db.call(...words),
    pipeline: (commands) => execute(db.pipeline(), commands),
    transaction: (commands) => execute(db.multi(), commands),
    subscribe: (channel, listener) =>
      db.on("message", (_, message) => listener(message)).subscribe(channel),
  };
}

async function nodeRedis(port, onError) {
  const db = await createClient({ url: `redis://127.0.0.1:${port}` })
    .on("error", onError)
    .connect();
  const queue = (commands) =>
    commands.reduce((batch, words) => batch.addCommand(words), db.multi());
  return {
    call: (words) => db.sendCommand(words),
    pipeline: (commands) => queue(commands).execAsPipeline(),
    transaction: (commands) => queue(commands).exec(),
    subscribe: (channel, listener) => db.subscribe(channel, listener),
  };
}

async function send(client, mode, commands) {
  if (mode === "PIPELINE") return client.pipeline(commands);
  if (mode === "TRANSACTION") return client.transaction(commands);
  const replies = [];
  for (const words of commands) replies.push(await client.call(words));
  return replies;
}

async function run({ port, mode, key, commands }, onReply, onError) {
  const client = await (process.argv[2] === "ioredis" ? ioredis : nodeRedis)(port, onError);
  if (mode === "SUBSCRIPTION") return client.subscribe(key, onReply);
  for (let step = 1; ; step++) {
    const numbered = commands.map((words) => words.map((word) => word.replace("#", step)));
    onReply(await send(client, mode, numbered));
    await setTimeout(20);
  }
}

JSON.parse(process.env.LOOPS).forEach((loop, index) => {
  const onReply = (replies) => console.log(`replied ${index} ${JSON.stringify(replies)}`);
  const onError = (error) => console.log(`failed ${index} ${JSON.stringify(String(error))}`);
  run(loop, onReply, onError).catch(onError);
});
