import { useState } from "react";
import { useList } from "../api/queries";
import type { Cluster } from "../api/types";
import { isTiered } from "../clusters/cluster";
import { Choices } from "../forms/Choices";
import { Checkbox, Input, Select } from "../forms/fields";
import { formatBytes } from "../text/format";

const PLANS = [
  {
    value: "0",
    title: "Single node",
    detail: "No failover. Losing its disk can lose the writes since the last backup.",
  },
  {
    value: "1",
    title: "Two nodes",
    detail: "A primary, a replica and a small log voter. Automatic failover.",
  },
  {
    value: "2",
    title: "Three nodes",
    detail: "A primary and two replicas. Automatic failover, more read capacity.",
  },
];

export function SizeFields({
  initial,
  existing,
}: {
  initial: Partial<Cluster>;
  existing?: boolean;
}) {
  const nodeTypes = useList("NodeTypes");
  const [replicas, setReplicas] = useState(String(initial.NumReplicasPerShard ?? 1));
  const [tiered, setTiered] = useState(isTiered(initial));
  const options = new Map(
    nodeTypes.map(({ Name, DataBytes, TieredDataBytes, FlashBytes }) => [
      Name,
      tiered
        ? `${Name} (${formatBytes(TieredDataBytes)} + ${formatBytes(FlashBytes)})`
        : `${Name} (${formatBytes(DataBytes)})`,
    ]),
  );
  // The table is editable, so it may no longer list a cluster's type.
  if (existing && initial.NodeType && !options.has(initial.NodeType))
    options.set(initial.NodeType, initial.NodeType);
  return (
    <>
      <Choices label="Plan" options={PLANS} value={replicas} onChange={setReplicas} />
      <div className="fields">
        <Input
          label="Shards"
          name="NumShards"
          type="number"
          min={1}
          required
          defaultValue={initial.NumberOfShards ?? 1}
          hint="More shards add memory and write throughput."
        />
        <Input
          label="Replicas per shard"
          name="NumReplicasPerShard"
          type="number"
          min={0}
          required
          value={replicas}
          onChange={(event) => setReplicas(event.target.value)}
        />
        <Select
          label="Node type"
          name="NodeType"
          options={[...options]}
          defaultValue={initial.NodeType}
          hint={`The size is the memory ${tiered ? "and flash " : ""}for data in each shard.`}
        />{" "}
      </div>
      <Checkbox
        label="Data tiering: keep rarely used values on flash"
        name="DataTiering"
        checked={tiered}
        onChange={(event) => setTiered(event.target.checked)}
      />
    </>
  );
}
