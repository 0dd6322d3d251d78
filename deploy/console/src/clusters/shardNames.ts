/** MemoryDB's API calls a shard 0002. Alerts, engram status and the console call it shard-2. */
export const shardName = (apiName: string) => `shard-${Number(apiName)}`;

const MENTION = /\b[Ss]hards? (0\d{3}(?:(?:, | and )0\d{3})*)\b/g;

/** Renames the shards in a message of the control plane. */
export const withShardNames = (message: string) =>
  message.replace(MENTION, (_, names: string) => names.replace(/\d+/g, shardName));
