import { perform } from "../api/client";
import { useList } from "../api/queries";
import { ActionDialog } from "../forms/ActionDialog";
import { Checkbox, DescriptionInput, Input, NameInput, Select } from "../forms/fields";
import { formatBytes } from "../text/format";
import type { MultiRegionCluster } from "./types";

export const updatingReason = (group: MultiRegionCluster) =>
  group.Status !== "available" && "Wait until no region is being created, changed or removed.";

export function CreateGroupDialog() {
  return (
    <ActionDialog
      label="Create Multi-Region cluster"
      variant="primary"
      done="Multi-Region cluster created"
      onSubmit={(values) =>
        perform("CreateMultiRegionCluster", {
          ...values.filled("MultiRegionClusterNameSuffix", "Description", "NodeType"),
          NumShards: values.number("NumShards"),
          TLSEnabled: values.checked("TLSEnabled"),
        })
      }
    >
      <NameInput
        name="MultiRegionClusterNameSuffix"
        maxLength={40}
        hint="It gets the prefix engram-."
      />
      <DescriptionInput />
      <SharedSizeFields />
      <Checkbox label="Require TLS (cannot be changed later)" name="TLSEnabled" defaultChecked />
    </ActionDialog>
  );
}

export function ScaleGroupDialog({ group }: { group: MultiRegionCluster }) {
  const { MultiRegionClusterName } = group;
  return (
    <ActionDialog
      label="Scale"
      title={`Scale ${MultiRegionClusterName}`}
      confirm={MultiRegionClusterName}
      unavailable={updatingReason(group)}
      done={`Scaling ${MultiRegionClusterName}`}
      onSubmit={(values) =>
        perform("UpdateMultiRegionCluster", {
          MultiRegionClusterName,
          ...values.filled("NodeType"),
          ShardConfiguration: { ShardCount: values.number("NumShards") },
        })
      }
    >
      <p>All regions scale at once, and keep serving.</p>
      <SharedSizeFields group={group} />
    </ActionDialog>
  );
}

function SharedSizeFields({ group }: { group?: MultiRegionCluster }) {
  const options = new Map(
    useList("NodeTypes").map(({ Name, DataBytes }) => [
      Name,
      `${Name} (${formatBytes(DataBytes)})`,
    ]),
  );
  // The table is editable, so it may no longer list the group's type.
  if (group && !options.has(group.NodeType)) options.set(group.NodeType, group.NodeType);
  return (
    <div className="fields">
      <Select
        label="Node type"
        name="NodeType"
        options={[...options]}
        defaultValue={group?.NodeType}
        hint="Every region holds all the data."
      />
      <Input
        label="Shards"
        name="NumShards"
        type="number"
        min={1}
        required
        defaultValue={group?.NumberOfShards ?? 1}
      />
    </div>
  );
}
