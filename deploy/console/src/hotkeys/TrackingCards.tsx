import { useMutation } from "@tanstack/react-query";
import { FlameIcon } from "lucide-react";
import { useState } from "react";
import { perform } from "../api/client";
import { useAction } from "../api/queries";
import { useReadOnly } from "../api/session";
import { useCluster } from "../clusters/cluster";
import { shardName } from "../clusters/shardNames";
import { ActionButton } from "../forms/ActionButton";
import { Select } from "../forms/fields";
import { UnreachableNodes } from "../metrics/UnreachableNodes";
import { formatBytes, formatDuration, formatList, formatMicros } from "../text/format";
import { Badge } from "../ui/Badge";
import { Card } from "../ui/Card";
import { Empty } from "../ui/Empty";
import { Notice } from "../ui/Notice";
import { Captioned, Table } from "../ui/Table";
import { Timestamp } from "../ui/Timestamp";
import { Amount, KeyCell } from "./cells";
import type { RankedKey, Tracking } from "./types";

const DURATIONS = [10, 30, 60, 300, 600];

export function TrackingCards() {
  const ClusterName = useCluster().Name;
  const { data: run, refetch } = useAction("DescribeHotKeys", { ClusterName });
  const [seconds, setSeconds] = useState(30);
  const change = useMutation({
    mutationFn: (action: string) => perform(action, { ClusterName, Seconds: seconds }),
    onSettled: () => refetch(),
  });
  return (
    <>
      <Card
        title="Traffic"
        description="Ranks keys and slots by their commands on all nodes. Tracking takes some CPU time, and ends by itself."
      >
        <div className="inline-fields tracking-controls">
          <Select
            label="Duration"
            options={DURATIONS.map((each): [string, string] => [`${each}`, formatDuration(each)])}
            value={seconds}
            disabled={run.Active}
            onChange={(event) => setSeconds(Number(event.target.value))}
          />
          <ActionButton
            label={run.Active ? "Stop tracking" : "Start tracking"}
            variant={run.Active ? undefined : "primary"}
            unavailable={change.isPending && "The nodes have not answered yet."}
            onClick={() => change.mutate(run.Active ? "StopHotKeys" : "StartHotKeys")}
          />
        </div>
        {change.error && <Notice tone="bad">{change.error.message}</Notice>}
        <UnreachableNodes names={run.Unreachable} />
        {run.Untracked.length > 0 && (
          <Notice tone="warning">
            Incomplete: {formatList(run.Untracked)} took no part in this run.
          </Notice>
        )}
        {run.StartMillis > 0 && <Summary run={run} />}
      </Card>
      {run.CpuMicros > 0 && <Rankings run={run} />}
    </>
  );
}

function Summary({ run }: { run: Tracking }) {
  return (
    <>
      <div className="row">
        <Badge tone={run.Active ? "busy" : "neutral"}>{run.Active ? "tracking" : "finished"}</Badge>
        <span>
          {formatDuration(run.DurationMillis / 1000)} from{" "}
          <Timestamp seconds={run.StartMillis / 1000} />: {formatMicros(run.CpuMicros)} of CPU time
          and {formatBytes(run.NetBytes)} of traffic.
        </span>
      </div>
      {run.CpuMicros === 0 && <Empty icon={FlameIcon} title="No command has used a key" />}
    </>
  );
}

function Rankings({ run }: { run: Tracking }) {
  const readOnly = useReadOnly();
  return (
    <div className="columns rankings">
      {readOnly ? (
        <Notice tone="neutral">Key names are data, so only administrators see them.</Notice>
      ) : (
        <>
          <HotKeys by="CPU time" keys={run.ByCpu} total={run.CpuMicros} format={formatMicros} />
          <HotKeys by="Traffic" keys={run.ByNet} total={run.NetBytes} format={formatBytes} />
        </>
      )}
      {run.Slots.length > 0 && (
        <Card title="Busiest slots">
          <Table
            rows={run.Slots}
            columns={{
              Slot: (slot) => <Captioned caption={shardName(slot.Shard)}>{slot.Slot}</Captioned>,
              Traffic: (slot) => formatBytes(slot.NetBytes),
              "CPU time": (slot) => (
                <Amount value={slot.CpuMicros} of={run.CpuMicros} format={formatMicros} isShare />
              ),
            }}
          />
        </Card>
      )}
    </div>
  );
}

interface HotKeysProps {
  by: "CPU time" | "Traffic";
  keys: RankedKey[];
  total: number;
  format: (value: number) => string;
}

function HotKeys({ by, keys, total, format }: HotKeysProps) {
  return (
    <Card title={`Hot keys by ${by === "Traffic" ? "traffic" : by}`}>
      <Table
        rows={keys}
        columns={{
          Key: (key) => <KeyCell ranked={key} />,
          [by]: (key: RankedKey) => (
            <Amount value={key.Amount} of={total} format={format} isShare />
          ),
        }}
        empty={<Empty title="This run did not measure it" />}
      />
    </Card>
  );
}
