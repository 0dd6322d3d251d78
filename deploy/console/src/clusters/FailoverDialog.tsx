import { perform } from "../api/client";
import type { Cluster, ShardHealth } from "../api/types";
import { ActionDialog } from "../forms/ActionDialog";
import { busyReason } from "./cluster";
import { shardName } from "./shardNames";

export function FailoverDialog({ cluster, shard }: { cluster: Cluster; shard: ShardHealth }) {
  const hasReplica = shard.Members.some((member) => member.Role === "replica" && member.Online);
  return (
    <ActionDialog
      label="Fail over"
      title={`Fail over ${shardName(shard.Name)}`}
      confirm={cluster.Name}
      unavailable={hasReplica ? busyReason(cluster) : "A failover needs a replica that is online."}
      done="Failover started"
      onSubmit={() =>
        perform("FailoverShard", { ClusterName: cluster.Name, ShardName: shard.Name })
      }
    >
      <p>
        A replica becomes the primary. Clients pause briefly and are redirected; no acknowledged
        write is lost.
      </p>
    </ActionDialog>
  );
}
