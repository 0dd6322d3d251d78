import type { Endpoint } from "../api/types";

interface Target {
  seeds: Endpoint[];
  endpoint: Endpoint;
  user?: string;
  caFile?: string;
}

const literal = (text: string) => JSON.stringify(text);
const calls = (name: string, seeds: Endpoint[]) =>
  seeds.map((seed) => `${name}(${literal(seed.Address)}, ${seed.Port})`).join(", ");
const shellWord = (text: string) =>
  /^[\w./:-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;

/** The lines that connect each client. A line that does not apply is undefined. */
export const SNIPPETS = {
  "redis-cli": ({ endpoint, user, caFile }: Target) => [
    [
      user && 'REDISCLI_AUTH="$REDIS_PASSWORD"',
      `redis-cli -c -h ${shellWord(endpoint.Address)} -p ${endpoint.Port}`,
      user && `--user ${shellWord(user)}`,
      caFile && `\\\n  --tls --cacert ${shellWord(caFile)}`,
    ]
      .filter(Boolean)
      .join(" "),
  ],
  Python: ({ seeds, user, caFile }: Target) => [
    user && "import os",
    "from redis.cluster import ClusterNode, RedisCluster\n",
    "client = RedisCluster(",
    `    startup_nodes=[${calls("ClusterNode", seeds)}],`,
    user && `    username=${literal(user)}, password=os.environ["REDIS_PASSWORD"],`,
    caFile && `    ssl=True, ssl_ca_certs=${literal(caFile)},`,
    ")",
  ],
  "Node.js": ({ seeds, user, caFile }: Target) => [
    caFile && 'import { readFileSync } from "node:fs";',
    'import Redis from "ioredis";\n',
    "const client = new Redis.Cluster([",
    ...seeds.map((seed) => `  { host: ${literal(seed.Address)}, port: ${seed.Port} },`),
    "], {",
    "  redisOptions: {",
    user && `    username: ${literal(user)}, password: process.env.REDIS_PASSWORD,`,
    caFile && `    tls: { ca: readFileSync(${literal(caFile)}) },`,
    "  },",
    "});",
  ],
  "Java (Lettuce)": ({ seeds, user, caFile }: Target) => [
    `var seeds = Stream.of(${calls("RedisURI.Builder.redis", seeds)});`,
    "var client = RedisClusterClient.create(seeds.map(seed -> seed",
    user && `    .withAuthentication(${literal(user)}, System.getenv("REDIS_PASSWORD"))`,
    caFile && "    .withSsl(true)",
    "    .build()).toList());",
    "client.setOptions(ClusterClientOptions.builder()",
    "    .topologyRefreshOptions(ClusterTopologyRefreshOptions.enabled())",
    caFile &&
      `    .sslOptions(SslOptions.builder().trustManager(new File(${literal(caFile)})).build())`,
    "    .build());",
    "var commands = client.connect().sync();",
  ],
};
