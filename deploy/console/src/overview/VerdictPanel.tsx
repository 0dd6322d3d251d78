import { ShieldAlertIcon, ShieldCheckIcon, ShieldQuestionIcon } from "lucide-react";
import { toServerTime } from "../api/client";
import { useAction } from "../api/queries";
import type { Cluster, Problem } from "../api/types";
import { withShardNames } from "../clusters/shardNames";
import { formatDuration, plural } from "../text/format";
import { Badge } from "../ui/Badge";
import { TONES, useVerdict } from "./verdict";

const ICONS = {
  pass: ShieldCheckIcon,
  unknown: ShieldQuestionIcon,
  skipped: ShieldQuestionIcon,
  warn: ShieldAlertIcon,
  fail: ShieldAlertIcon,
};

export function VerdictPanel({ cluster }: { cluster: Cluster }) {
  const { main, others, toneOf, age } = useVerdict(cluster);
  const facts = useSafetyFacts(cluster);
  const Icon = ICONS[main.Status];
  return (
    <section className={`safety ${TONES[main.Status]}`} aria-label="Verdict">
      <header role="status">
        <Icon />
        <div>
          <h2>{main.Headline}</h2>
          <Explanation problem={main} />
        </div>
      </header>
      {others.length > 0 && (
        <details>
          <summary>
            {plural(others.length, "further finding")}
            {others.map((problem) => (
              <Badge key={problem.Status + problem.Label} tone={TONES[problem.Status]}>
                {problem.Label}
              </Badge>
            ))}
          </summary>
          {others.map((problem) => (
            <div key={problem.Status + problem.Label} className={TONES[problem.Status]}>
              <h3>{problem.Headline}</h3>
              <Explanation problem={problem} />
            </div>
          ))}
        </details>
      )}
      <dl>
        {facts.map(({ check, title, value }) => (
          <div key={check}>
            <dt>
              <span className={`dot ${toneOf(check)}`} />
              {title}
            </dt>
            <dd className="subject">{value}</dd>
          </div>
        ))}
        {age !== undefined && (
          <div>
            <dt>Last full check</dt>
            <dd className="subject">{formatDuration(age)} ago</dd>
          </div>
        )}
      </dl>
    </section>
  );
}

function Explanation({ problem }: { problem: Problem }) {
  return (
    <>
      <p>{withShardNames(problem.Cause)}</p>
      {problem.NextStep && (
        <p>
          <strong>Next step:</strong> {withShardNames(problem.NextStep)}
        </p>
      )}
    </>
  );
}

/** The measurements behind three of the checks, for the weakest shard. */
function useSafetyFacts(cluster: Cluster) {
  const { data, dataUpdatedAt, error } = useAction("DescribeClusterHealth", {
    ClusterName: cluster.Name,
  });
  const shards = data.Shards;
  if (error || !data.ObservedTime || shards.length === 0) return [];
  const online = shards.reduce((sum, shard) => sum + shard.VotersOnline, 0);
  const voters = shards.reduce((sum, shard) => sum + shard.Voters, 0);
  const backup = Math.min(...shards.map((shard) => shard.LastVerifiedTime ?? 0));
  const lag = Math.max(...shards.map((shard) => shard.ArchiveLagSeconds ?? Infinity));
  const archive = lag === Infinity ? "Unknown" : formatDuration(lag);
  return [
    {
      check: "availability",
      title: "Quorum",
      value: `${online} of ${plural(voters, "voter")} online`,
    },
    {
      check: "backups",
      title: "Last verified backup",
      value: backup ? `${formatDuration(toServerTime(dataUpdatedAt) - backup)} ago` : "None yet",
    },
    {
      check: "archive",
      title: "Archive lag",
      value: cluster.SnapshotRetentionLimit > 0 ? archive : "Off",
    },
  ];
}
