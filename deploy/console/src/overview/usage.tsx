import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { fetchAction } from "../api/client";
import type { Cluster, MetricName } from "../api/types";
import { isRunning } from "../clusters/cluster";
import { formatBytes, formatNumber } from "../text/format";
import type { Tone } from "../ui/Badge";

const NO_VALUE = "–";
const format = (value?: number) => (value === undefined ? NO_VALUE : formatNumber(value));

/** Returns the newest sample of a cluster or one of its nodes. It does not suspend. */
function useUsage(cluster: Cluster, node?: string) {
  const input = { ClusterName: cluster.Name, NodeName: node };
  const { data, error } = useQuery({
    queryKey: ["DescribeClusterUsage", input],
    queryFn: () => fetchAction("DescribeClusterUsage", input),
    enabled: isRunning(cluster),
  });
  return (!error && isRunning(cluster) && data?.Metrics) || {};
}

export function UsageNumber({ cluster, metric }: { cluster: Cluster; metric: MetricName }) {
  return format(useUsage(cluster)[metric]);
}

export function MemoryMeter({ cluster }: { cluster: Cluster }) {
  const usage = useUsage(cluster);
  return <Meter label="Memory" used={usage["memory-bytes"]} limit={usage["memory-limit-bytes"]} />;
}

function Meter({ label, used, limit }: { label: string; used?: number; limit?: number }) {
  if (used === undefined || !limit) return NO_VALUE;
  const percent = Math.floor((100 * used) / limit);
  return (
    <div className="meter">
      <span className="amount">{formatBytes(used)}</span>{" "}
      <span className="limit">
        of {formatBytes(limit)} · {percent}%
      </span>
      <div role="meter" aria-label={label} aria-valuenow={Math.min(100, percent)}>
        <div style={{ width: `${Math.min(100, percent)}%` }} />
      </div>
    </div>
  );
}

interface Props {
  cluster: Cluster;
  node?: string;
  /** Colors the meters. */
  memoryTone?: Tone;
}

export function UsageTiles({ cluster, node, memoryTone }: Props) {
  const usage = useUsage(cluster, node);
  const tiles: Record<string, ReactNode> = {
    Memory: (
      <Meter label="Memory" used={usage["memory-bytes"]} limit={usage["memory-limit-bytes"]} />
    ),
    ...(usage["flash-limit-bytes"] !== undefined && {
      Flash: <Meter label="Flash" used={usage["flash-bytes"]} limit={usage["flash-limit-bytes"]} />,
    }),
    Keys: format(usage.keys),
    "Commands per second": format(usage.commands),
    Connections: format(usage.connections),
  };
  return (
    <section aria-label="Usage">
      <dl className="usage" data-memory={memoryTone}>
        {Object.entries(tiles).map(([title, value]) => (
          <div key={title} className="card">
            <dt>{title}</dt>
            <dd className="figure">{value}</dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
