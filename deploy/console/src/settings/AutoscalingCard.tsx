import { Link } from "react-router";
import { perform } from "../api/client";
import { useAction } from "../api/queries";
import type { Cluster, ScalingPolicy } from "../api/types";
import { clusterPath } from "../clusters/cluster";
import { withShardNames } from "../clusters/shardNames";
import { ActionDialog } from "../forms/ActionDialog";
import type { FormValues } from "../forms/FormValues";
import { Input } from "../forms/fields";
import { plural } from "../text/format";
import { Card } from "../ui/Card";
import { Facts } from "../ui/Facts";
import { Notice } from "../ui/Notice";
import { Timestamp } from "../ui/Timestamp";

const MAX_SHARDS = 32;

const FIELDS: [
  name: keyof ScalingPolicy,
  label: string,
  min: number,
  max: number,
  hint?: string,
][] = [
  ["MinShards", "Minimum shards", 1, MAX_SHARDS],
  ["MaxShards", "Maximum shards", 1, MAX_SHARDS],
  ["MemoryPercent", "Memory target (%)", 5, 90, "Of the data that a shard can hold."],
  ["LoadPercent", "Load target (%)", 5, 90, "Of the time of a shard's thread."],
  ["ScaleOutSeconds", "Add after (seconds)", 5, 3600, "While a target is exceeded."],
  ["ScaleInSeconds", "Remove after (seconds)", 5, 604_800, "While fewer shards would suffice."],
];

const suggestionFor = ({ NumberOfShards }: Cluster): ScalingPolicy => ({
  MinShards: NumberOfShards,
  MaxShards: Math.min(MAX_SHARDS, 2 * NumberOfShards),
  MemoryPercent: 70,
  LoadPercent: 60,
  ScaleOutSeconds: 60,
  ScaleInSeconds: 3600,
});

function formatDelay(seconds: number) {
  if (seconds % 3600 === 0) return plural(seconds / 3600, "hour");
  return seconds % 60 === 0 ? plural(seconds / 60, "minute") : plural(seconds, "second");
}

export function AutoscalingCard({ cluster }: { cluster: Cluster }) {
  const request = { ClusterName: cluster.Name };
  const { Policy, LastDecision, UnavailableReason } = useAction(
    "DescribeAutoscalingPolicy",
    request,
  ).data;
  const initial = Policy ?? suggestionFor(cluster);
  const save = (values: FormValues) =>
    perform("PutAutoscalingPolicy", {
      ...request,
      ...Object.fromEntries(FIELDS.map(([name]) => [name, values.number(name)])),
    });
  return (
    <Card
      title="Autoscaling"
      description={
        Policy
          ? "Shards are added and removed with the data and the load."
          : "Off. A policy adds and removes shards with the data and the load."
      }
      actions={
        <>
          <ActionDialog
            label={Policy ? "Edit policy" : "Turn on"}
            title={`Autoscaling of ${cluster.Name}`}
            submit="Save"
            confirm={cluster.Name}
            unavailable={UnavailableReason}
            done="Policy saved"
            onSubmit={save}
          >
            <p>
              Data moves while the cluster serves clients. A shard stays if its data would not fit.
            </p>
            <div className="fields">
              {FIELDS.map(([name, label, min, max, hint]) => (
                <Input
                  key={name}
                  type="number"
                  required
                  defaultValue={initial[name]}
                  {...{ name, label, min, max, hint }}
                />
              ))}
            </div>
          </ActionDialog>
          {Policy && (
            <ActionDialog
              label="Turn off"
              title={`Turn off autoscaling of ${cluster.Name}`}
              done="Autoscaling is off"
              onSubmit={() => perform("DeleteAutoscalingPolicy", request)}
            >
              <p>The cluster keeps its shards. A scaling that has begun is completed.</p>
            </ActionDialog>
          )}
        </>
      }
    >
      {UnavailableReason && (
        <Notice tone={Policy ? "warning" : "neutral"}>{UnavailableReason}</Notice>
      )}
      {Policy && (
        <Facts
          items={{
            Shards: `${Policy.MinShards} to ${Policy.MaxShards}`,
            "Memory target": `${Policy.MemoryPercent}%`,
            "Load target": `${Policy.LoadPercent}%`,
            "Adds after": formatDelay(Policy.ScaleOutSeconds),
            "Removes after": formatDelay(Policy.ScaleInSeconds),
          }}
        />
      )}
      {LastDecision && (
        <Notice tone="neutral">
          <strong>Last decision</strong>, <Timestamp seconds={LastDecision.Date} />
          <p>
            {withShardNames(LastDecision.Message)}{" "}
            <Link to={`${clusterPath(cluster.Name)}/events`}>All events</Link>
          </p>
        </Notice>
      )}
    </Card>
  );
}
