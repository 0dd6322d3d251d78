import { perform } from "../api/client";
import { useList } from "../api/queries";
import { BackupKeySelect, SnapshotNameInput } from "../backups/snapshotFields";
import { asRequested, isRunning } from "../clusters/cluster";
import { ActionDialog } from "../forms/ActionDialog";
import type { FormValues } from "../forms/FormValues";
import { Input, NameInput } from "../forms/fields";
import { AccessFields } from "../settings/settingFields";
import { updatingReason } from "./groupDialogs";
import type { MultiRegionCluster, Region } from "./types";

const MAX_REGIONS = 5;

export function AddRegionDialog({ group }: { group: MultiRegionCluster }) {
  const sibling = useList("Clusters").find((each) => each.Name === group.Clusters[0]?.ClusterName);
  const model = sibling && asRequested(sibling);
  const add = (values: FormValues) =>
    perform("CreateCluster", {
      ...values.filled("Region", "ClusterName", "ACLName", "KmsKeyId"),
      MultiRegionClusterName: group.MultiRegionClusterName,
      NodeType: group.NodeType,
      NumReplicasPerShard: values.number("NumReplicasPerShard"),
      SingleNode: values.number("NumReplicasPerShard") === 0,
      SecurityGroupIds: values.all("SecurityGroupIds"),
      SnapshotRetentionLimit: values.number("SnapshotRetentionLimit"),
    });
  return (
    <ActionDialog
      label="Add region"
      title={`Add a region to ${group.MultiRegionClusterName}`}
      unavailable={
        group.Clusters.length >= MAX_REGIONS
          ? `A Multi-Region cluster has at most ${MAX_REGIONS} regions.`
          : updatingReason(group)
      }
      done="Adding the region"
      onSubmit={add}
    >
      <p>
        This creates a cluster. It is available once it has copied the other regions&apos; data.
      </p>
      <div className="fields">
        <NameInput label="Region" name="Region" hint="A name of your choice, such as eu-west-1." />
        <NameInput label="Cluster name" name="ClusterName" maxLength={40} />
        <Input
          label="Replicas per shard"
          name="NumReplicasPerShard"
          type="number"
          min={0}
          required
          defaultValue={model?.NumReplicasPerShard ?? 1}
          hint="With 0, a single node without failover."
        />
        <Input
          label="Backup retention in days"
          name="SnapshotRetentionLimit"
          type="number"
          min={0}
          max={35}
          required
          defaultValue={model?.SnapshotRetentionLimit ?? 7}
        />
        <AccessFields initial={model ?? {}} />
        <BackupKeySelect blank="None" value={model?.KmsKeyId} />
      </div>
    </ActionDialog>
  );
}

export function RemoveRegionDialog({
  group,
  region,
}: {
  group: MultiRegionCluster;
  region: Region;
}) {
  const { ClusterName } = region;
  const isOnlyCopy = isRunning(region) && group.Clusters.filter(isRunning).length === 1;
  return (
    <ActionDialog
      label="Remove"
      variant="danger"
      title={`Remove ${region.Region}`}
      confirm={ClusterName}
      done={`Removing ${region.Region}`}
      onSubmit={(values) =>
        perform("DeleteCluster", {
          ClusterName,
          MultiRegionClusterName: group.MultiRegionClusterName,
          ...values.filled("FinalSnapshotName"),
        })
      }
    >
      <p>
        {isOnlyCopy
          ? "No other region has the data."
          : "The region first hands its last writes to the others, which must all be up."}{" "}
        The cluster {ClusterName} is deleted, with its data and daily snapshots.
      </p>
      {isOnlyCopy && (
        <SnapshotNameInput
          label="Final snapshot"
          name="FinalSnapshotName"
          required={false}
          prefix={`${ClusterName}-final`}
          hint="Clear the name to delete without a final snapshot."
        />
      )}
    </ActionDialog>
  );
}

export function AbandonRegionDialog({ region }: { region: Region }) {
  return (
    <ActionDialog
      label="Abandon"
      variant="danger"
      title={`Abandon ${region.Region}`}
      confirm={region.ClusterName}
      done={`Abandoning ${region.Region}`}
      onSubmit={() => perform("AbandonRegionalCluster", { ClusterName: region.ClusterName })}
    >
      <p>
        Use this only if the region cannot start any more.{" "}
        <strong>The writes that it has acknowledged but not sent are lost.</strong>
      </p>
    </ActionDialog>
  );
}
