import type { Resources } from "../api/types";

export type NodeType = Resources["NodeTypes"] & { HeapBytes: number; TieredMemoryBytes: number };

/** The response of DescribeNodeTypes. Only clusters on one machine have a limit. */
export interface Catalog {
  NodeTypes: NodeType[];
  ClusterMemoryLimitBytes?: number;
}

export interface Size {
  shards: number;
  replicas: number;
  tiered: boolean;
  /** Whether a shard without replicas also lacks log voters. */
  singleNode: boolean;
}

export const MAX_SHARDS = 32;
export const MAX_REPLICAS = 5;
export const MAX_NODES = 90;

export const dataNodes = ({ shards, replicas }: Size) => shards * (replicas + 1);

/** Log voters bring each shard to an odd number of voters, at least three. */
export const logVoters = ({ shards, replicas, singleNode }: Size) =>
  shards * (replicas > 0 ? replicas % 2 : singleNode ? 0 : 2);

export const memoryBytes = (size: Size, type: NodeType) =>
  dataNodes(size) * (size.tiered ? type.TieredMemoryBytes : type.HeapBytes);

export const fits = (size: Size, type: NodeType, catalog: Catalog) =>
  memoryBytes(size, type) <= (catalog.ClusterMemoryLimitBytes ?? Infinity);
