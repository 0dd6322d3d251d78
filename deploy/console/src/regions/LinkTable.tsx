import { useQueries } from "@tanstack/react-query";
import { fetchAction } from "../api/client";
import { isRunning } from "../clusters/cluster";
import { shardName, withShardNames } from "../clusters/shardNames";
import { formatDuration, formatList, formatNumber } from "../text/format";
import { Badge, type Tone } from "../ui/Badge";
import { Table } from "../ui/Table";
import type { LinkSurvey, Region, RegionLink } from "./types";

interface Row extends Partial<RegionLink> {
  from: string;
  to: string;
  State: string;
}

const TONES: Record<string, Tone> = { up: "good", connecting: "busy", unknown: "warning" };

/** Asks each region for the links into it, so that a silent one hides only its own. */
export function LinkTable({ regions }: { regions: Region[] }) {
  const running = regions.filter(isRunning);
  const answers = useQueries({
    queries: (regions.length < 2 ? [] : running).map(({ ClusterName }) => ({
      queryKey: ["DescribeRegionLinks", { ClusterName }],
      queryFn: () => fetchAction("DescribeRegionLinks", { ClusterName }),
    })),
  });
  const rows = running.flatMap(({ Region: to }, index) => {
    const answer = answers[index];
    const peers = running.map((each) => each.Region).filter((name) => name !== to);
    if (answer?.error) return peers.map((from) => unknown(from, to, answer.error.message));
    return answer?.data ? linksInto(to, peers, answer.data) : [];
  });
  if (rows.length === 0) return null;
  return (
    <>
      <Table
        rows={rows}
        rowKey={(row) => `${row.from} ${row.to}`}
        columns={{
          Link: (row) => (
            <>
              <span className="unbroken">{row.from} →</span>{" "}
              <span className="unbroken">{row.to}</span>
            </>
          ),
          State: (row) => (
            <>
              <Badge tone={TONES[row.State] ?? "bad"}>{row.State}</Badge>
              <small className="detail">{row.Reason && withShardNames(row.Reason)}</small>
            </>
          ),
          Lag: (row) => <span className="unbroken">{formatSeconds(row.LagSeconds)}</span>,
          // Only a working link measures the skew.
          Skew: (row) => (
            <span className="unbroken">
              {formatSeconds(row.State === "up" ? row.ClockSkewSeconds : undefined)}
            </span>
          ),
        }}
      />
      <small>
        Each figure is that of the worst shard. An idle link lags by up to a second. Skew is the
        sender&apos;s clock minus the receiver&apos;s, and a sender that is ahead delays its writes.
      </small>
    </>
  );
}

const unknown = (from: string, to: string, Reason: string): Row => ({
  from,
  to,
  State: "unknown",
  Reason,
});

/** A link is up only if every shard says so. */
function linksInto(to: string, peers: string[], { Links, SilentShards }: LinkSurvey): Row[] {
  const doubt =
    SilentShards.length > 0
      ? `No primary in ${to} answers for ${formatList(SilentShards.map(shardName))}.`
      : undefined;
  const senders = new Set([...peers, ...Links.map((link) => link.Region)]);
  return [...senders].sort().map((from) => {
    const link = Links.find((each) => each.Region === from);
    return link && (!doubt || link.State !== "up")
      ? { ...link, from, to }
      : unknown(from, to, doubt ?? `${to} does not report this link.`);
  });
}

function formatSeconds(seconds: number | undefined) {
  if (seconds === undefined) return "–";
  if (Math.abs(seconds) < 1) return `${Math.round(seconds * 1000)} ms`;
  return seconds < 120 ? `${formatNumber(seconds)} s` : formatDuration(seconds);
}
