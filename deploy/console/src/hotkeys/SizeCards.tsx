import { useMutation } from "@tanstack/react-query";
import { perform } from "../api/client";
import { useCluster } from "../clusters/cluster";
import { shardName, withShardNames } from "../clusters/shardNames";
import { ActionButton } from "../forms/ActionButton";
import { formatBytes, formatNumber } from "../text/format";
import { Card } from "../ui/Card";
import { Empty } from "../ui/Empty";
import { Notice } from "../ui/Notice";
import { Captioned, Table } from "../ui/Table";
import { Amount, KeyCell } from "./cells";
import type { Sizes } from "./types";

export function SizeCards() {
  const ClusterName = useCluster().Name;
  const scan = useMutation({
    mutationFn: () => perform<Sizes>("FindLargestKeys", { ClusterName }),
  });
  return (
    <>
      <Card
        title="Memory"
        description="Each primary measures its keys in the background, including those on flash."
        actions={
          <ActionButton
            label={scan.isPending ? "Measuring…" : "Find the largest keys"}
            unavailable={scan.isPending && "The shards have not answered yet."}
            onClick={() => scan.mutate()}
          />
        }
      >
        {scan.error && <Notice tone="bad">{scan.error.message}</Notice>}
        {scan.data?.Failures.map(({ Shard, Reason }) => (
          <Notice key={Shard} tone="warning">
            Incomplete: {shardName(Shard)} is missing ({withShardNames(Reason)}).
          </Notice>
        ))}
        {scan.data?.Keys.length === 0 && <Empty title="No keys were found" />}
      </Card>
      {scan.data && scan.data.Keys.length > 0 && <Rankings sizes={scan.data} />}
    </>
  );
}

function Rankings({ sizes: { Keys, Slots } }: { sizes: Sizes }) {
  const largestKey = Keys[0]?.Key.Amount ?? 0;
  const fullestSlot = Slots[0]?.Bytes ?? 0;
  return (
    <div className="columns rankings">
      <Card title="Largest keys">
        <Table
          rows={Keys}
          columns={{
            Key: (row) => <KeyCell ranked={row.Key} type={row.Type} />,
            Memory: (row) => <Amount value={row.Key.Amount} of={largestKey} format={formatBytes} />,
          }}
        />
      </Card>
      {Slots.length > 0 && (
        <Card title="Fullest slots">
          <Table
            rows={Slots}
            columns={{
              Slot: (slot) => <Captioned caption={shardName(slot.Shard)}>{slot.Slot}</Captioned>,
              Keys: (slot) => formatNumber(slot.Keys),
              Memory: (slot) => <Amount value={slot.Bytes} of={fullestSlot} format={formatBytes} />,
            }}
          />
        </Card>
      )}
    </div>
  );
}
