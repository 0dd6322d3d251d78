import { useState } from "react";
import { useAction } from "../api/queries";
import type { Cluster } from "../api/types";
import { isTiered } from "../clusters/cluster";
import { Checkbox, Input, type Option, Select } from "../forms/fields";
import { formatBytes, plural } from "../text/format";
import { Facts } from "../ui/Facts";
import {
  type Catalog,
  MAX_NODES,
  MAX_REPLICAS,
  MAX_SHARDS,
  type NodeType,
  type Size,
  dataNodes,
  fits,
  logVoters,
  memoryBytes,
} from "./size";

interface Props {
  initial: Partial<Cluster> & { SingleNode?: boolean };
  existing?: boolean;
}

export function SizeFields({ initial, existing }: Props) {
  const catalog = useAction("DescribeNodeTypes", {}).data as Catalog;
  const find = (name?: string) => catalog.NodeTypes.find((each) => each.Name === name);
  const [shards, setShards] = useState(String(initial.NumberOfShards ?? 1));
  const [replicas, setReplicas] = useState(initial.NumReplicasPerShard ?? 1);
  const [tiered, setTiered] = useState(isTiered(initial));
  const [typeName, setTypeName] = useState(
    existing ? initial.NodeType : (find(initial.NodeType) ?? catalog.NodeTypes[0])?.Name,
  );
  const size: Size = {
    shards: Math.max(1, Math.floor(Number(shards))),
    replicas,
    tiered,
    singleNode: !existing || !!initial.SingleNode,
  };
  const type = find(typeName);
  // The table is editable, so a cluster's type may be missing from it or have another size.
  const ownType = existing ? initial.NodeType : undefined;
  const group = existing ? initial.MultiRegionClusterName : undefined;
  const sharedHint = group && `Scale ${group} to change this in all regions.`;
  const types = catalog.NodeTypes.map((each): Option => {
    const tooLarge = !fits(size, each, catalog);
    return [
      each.Name,
      `${each.Name} (${describeRoom(each, 1, tiered)})${tooLarge ? ", does not fit" : ""}`,
      (tooLarge || !!group) && each.Name !== typeName && each.Name !== ownType,
    ];
  });
  const mostReplicas = Math.max(MAX_REPLICAS, initial.NumReplicasPerShard ?? 0);
  return (
    <>
      <div className="fields">
        <Input
          label="Shards"
          name="NumShards"
          type="number"
          min={1}
          max={MAX_SHARDS}
          required
          readOnly={!!group}
          value={shards}
          onChange={(event) => setShards(event.target.value)}
          hint={sharedHint ?? "More shards add memory and write throughput."}
          error={
            !existing && dataNodes(size) > MAX_NODES && `A cluster has at most ${MAX_NODES} nodes.`
          }
        />
        <Select
          label="Replicas per shard"
          name="NumReplicasPerShard"
          options={Array.from({ length: mostReplicas + 1 }, (_, count) => String(count))}
          value={replicas}
          onChange={(event) => setReplicas(Number(event.target.value))}
          hint="Replicas add failover and read capacity."
        />
        <Select
          label="Node type"
          name="NodeType"
          options={ownType && !find(ownType) ? [...types, ownType] : types}
          value={typeName}
          onChange={(event) => setTypeName(event.target.value)}
          hint={sharedHint ?? "The size is the room for data in each shard."}
          error={
            type &&
            typeName !== ownType &&
            !fits(size, type, catalog) &&
            "These nodes need more memory than the machine has."
          }
        />
      </div>
      <Checkbox
        label="Data tiering: keep rarely used values on flash"
        name="DataTiering"
        checked={tiered}
        onChange={(event) => setTiered(event.target.checked)}
      />
      <Summary size={size} type={type} limit={catalog.ClusterMemoryLimitBytes} />
    </>
  );
}

const describeRoom = (type: NodeType, shards: number, tiered: boolean) =>
  tiered
    ? `${formatBytes(shards * type.TieredDataBytes)} + ${formatBytes(shards * type.FlashBytes)} flash`
    : formatBytes(shards * type.DataBytes);

function Summary({ size, type, limit }: { size: Size; type?: NodeType; limit?: number }) {
  const voters = logVoters(size);
  return (
    <div className="summary" role="group" aria-label="Summary">
      <Facts
        items={{
          Nodes:
            plural(dataNodes(size), "data node") +
            (voters > 0 ? ` and ${plural(voters, "small log voter")}` : ""),
          ...(type && {
            "Room for data": describeRoom(type, size.shards, size.tiered),
            "Memory of the data nodes":
              formatBytes(memoryBytes(size, type)) +
              (limit ? ` of ${formatBytes(limit)} in all` : ""),
          }),
          "If a primary fails":
            size.replicas > 0
              ? "A replica takes over, with every acknowledged write."
              : voters > 0
                ? "Its shard is down until it is back. Log voters keep its writes."
                : "Its shard is down until it is back. A lost disk loses the writes since the last backup.",
        }}
      />
    </div>
  );
}
