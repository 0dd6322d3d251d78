import { ArchiveIcon } from "lucide-react";
import { perform } from "../api/client";
import { useList } from "../api/queries";
import type { Snapshot } from "../api/types";
import { withShardNames } from "../clusters/shardNames";
import { restorePath } from "../create/source";
import { ActionLink } from "../forms/ActionButton";
import { ActionDialog } from "../forms/ActionDialog";
import { DeleteDialog } from "../forms/DeleteDialog";
import type { FormValues } from "../forms/FormValues";
import { Input, NameInput } from "../forms/fields";
import { plural } from "../text/format";
import { StatusBadge } from "../ui/Badge";
import { Empty } from "../ui/Empty";
import { Captioned, Table } from "../ui/Table";
import { Timestamp } from "../ui/Timestamp";
import { BackupKeySelect } from "./snapshotFields";

export function SnapshotTable({ clusterName }: { clusterName?: string }) {
  const snapshots = useList("Snapshots", { ClusterName: clusterName });
  return (
    <Table
      rows={snapshots.toSorted((a, b) => b.CreateTime - a.CreateTime)}
      rowKey={(snapshot) => snapshot.Name}
      columns={{
        Name: (snapshot) => <Captioned caption={snapshot.Source}>{snapshot.Name}</Captioned>,
        Status: (snapshot) => (
          <Captioned caption={snapshot.StatusReason && withShardNames(snapshot.StatusReason)}>
            <StatusBadge status={snapshot.Status} />
          </Captioned>
        ),
        Cluster: ({ ClusterConfiguration: cluster }) => (
          <Captioned caption={plural(cluster.NumShards, "shard")}>{cluster.Name}</Captioned>
        ),
        Taken: (snapshot) => <Timestamp seconds={snapshot.CreateTime} />,
      }}
      actions={(snapshot) => <SnapshotActions snapshot={snapshot} />}
      empty={
        <Empty icon={ArchiveIcon} title="No snapshots yet">
          Daily snapshots appear here, and those that you take of a cluster.
        </Empty>
      }
    />
  );
}

function SnapshotActions({ snapshot: { Name: name, Status: status } }: { snapshot: Snapshot }) {
  const unavailable =
    status !== "available" && `Not possible while the snapshot's status is “${status}”.`;
  const copy = (values: FormValues) =>
    perform("CopySnapshot", {
      SourceSnapshotName: name,
      ...values.filled("TargetSnapshotName", "TargetBucket", "KmsKeyId"),
    });
  return (
    <>
      <ActionLink
        label="Restore"
        unavailable={unavailable}
        to={restorePath("snapshot", { name })}
      />
      <ActionDialog
        label="Copy"
        title={`Copy ${name}`}
        unavailable={unavailable}
        done="Copy started"
        onSubmit={copy}
      >
        <NameInput name="TargetSnapshotName" />
        <BackupKeySelect blank="The snapshot's key" />
      </ActionDialog>
      <ActionDialog
        label="Export"
        title={`Export ${name}`}
        unavailable={unavailable}
        done="Export started"
        onSubmit={copy}
      >
        <p>Writes one RDB file per shard.</p>
        <Input label="S3 bucket" name="TargetBucket" required />
        <NameInput name="TargetSnapshotName" />
      </ActionDialog>
      <DeleteDialog name={name} action="DeleteSnapshot" member="SnapshotName" />
    </>
  );
}
