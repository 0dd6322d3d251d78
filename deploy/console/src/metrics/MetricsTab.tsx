import { ChevronLeftIcon, ChevronRightIcon } from "lucide-react";
import { useSearchParams } from "react-router";
import { toServerTime } from "../api/client";
import { useAction } from "../api/queries";
import { useCluster } from "../clusters/cluster";
import { shardName } from "../clusters/shardNames";
import { Select } from "../forms/fields";
import { formatDuration } from "../text/format";
import { Boundary } from "../ui/Boundary";
import { AvailabilityCard } from "./AvailabilityCard";
import { Chart } from "./Chart";
import { CHARTS, FLASH_CHARTS } from "./charts";
import { type Selection, useHistory } from "./useHistory";

const WEEK_MINUTES = 7 * 24 * 60;
const RANGE_MINUTES = [10, 60, 6 * 60, 24 * 60, 3 * 24 * 60, WEEK_MINUTES];

type Change = Partial<Record<"minutes" | "end" | "shard" | "node", string | number>>;

/** The selection is in the address, so that it can be shared and the back button undoes a zoom. */
export function MetricsTab() {
  const cluster = useCluster().Name;
  const [query, setQuery] = useSearchParams();
  const minutes = Math.min(
    WEEK_MINUTES,
    Math.max(1, Math.round(Number(query.get("minutes"))) || 60),
  );
  const selection: Selection = {
    ClusterName: cluster,
    ShardName: query.get("shard") ?? undefined,
    NodeName: query.get("node") ?? undefined,
    EndTime: Number(query.get("end")) || undefined,
    Duration: minutes,
  };
  const change = (changes: Change) =>
    setQuery(
      Object.entries({ ...Object.fromEntries(query), ...changes })
        .filter(([, value]) => value)
        .map(([name, value]): [string, string] => [name, String(value)]),
    );
  const zoom = (from: number, to: number) =>
    change({ minutes: Math.ceil((to - from) / 60), end: Math.ceil(to) });
  return (
    <>
      <div className="metric-controls">
        <ScopeSelect selection={selection} onChange={change} />
        <RangeControls selection={selection} onChange={change} />
      </div>
      <Boundary key={`${selection.ShardName}/${selection.NodeName}`}>
        <Charts selection={selection} onZoom={zoom} />
      </Boundary>
    </>
  );
}

interface ControlProps {
  selection: Selection;
  onChange: (changes: Change) => void;
}

function ScopeSelect({ selection: { ClusterName, ShardName, NodeName }, onChange }: ControlProps) {
  const { Shards } = useAction("DescribeClusterHealth", { ClusterName }).data;
  const options = Shards.flatMap((shard): [string, string][] => [
    ...(Shards.length > 1
      ? [[`shard/${shard.Name}`, shardName(shard.Name)] as [string, string]]
      : []),
    ...shard.Members.map((member): [string, string] => [`node/${member.Name}`, member.Name]),
  ]);
  return (
    <Select
      label="Show"
      blank="The whole cluster"
      options={options}
      value={NodeName ? `node/${NodeName}` : ShardName ? `shard/${ShardName}` : ""}
      onChange={(event) => {
        const [kind, name] = event.target.value.split("/");
        onChange({ shard: kind === "shard" ? name : "", node: kind === "node" ? name : "" });
      }}
    />
  );
}

function RangeControls({ selection: { Duration, EndTime }, onChange }: ControlProps) {
  const preset = !EndTime && RANGE_MINUTES.includes(Duration);
  const move = (direction: number) => {
    const now = toServerTime(Date.now());
    const end = Math.round((EndTime ?? now) + direction * Duration * 60);
    onChange({ end: end < now ? end : "" });
  };
  return (
    <>
      <Select
        label="Time range"
        blank={preset ? undefined : "Custom"}
        options={RANGE_MINUTES.map((minutes): [string, string] => [
          String(minutes),
          `Last ${formatDuration(minutes * 60).replace(/^1 /, "")}`,
        ])}
        value={preset ? Duration : ""}
        onChange={(event) => onChange({ minutes: event.target.value, end: "" })}
      />
      <div className="row">
        <button type="button" aria-label="Earlier" title="Earlier" onClick={() => move(-1)}>
          <ChevronLeftIcon />
        </button>
        <button
          type="button"
          aria-label="Later"
          title="Later"
          disabled={!EndTime}
          onClick={() => move(1)}
        >
          <ChevronRightIcon />
        </button>
      </div>
    </>
  );
}

function Charts({
  selection,
  onZoom,
}: {
  selection: Selection;
  onZoom: (from: number, to: number) => void;
}) {
  const history = useHistory(selection);
  const { Metrics, StepSeconds } = history.timeline;
  const step =
    StepSeconds < 120 ? `${StepSeconds} seconds` : `${Math.round(StepSeconds / 60)} minutes`;
  return (
    <>
      <AvailabilityCard history={history} />
      <p className="muted">
        Each point covers {step}. Peaks and percentiles are those of its worst 5 seconds. Drag
        across a chart to zoom in.
      </p>
      <div className="columns">
        {[...CHARTS, ...(Metrics["flash-bytes"] ? FLASH_CHARTS : [])].map((spec) => (
          <Chart
            key={spec.title}
            spec={spec}
            history={history}
            ofNode={!!selection.NodeName}
            onZoom={onZoom}
          />
        ))}
      </div>
    </>
  );
}
