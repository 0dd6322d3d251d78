// The settings that both the create form and the edit dialog have.
import { useList } from "../api/queries";
import type { Cluster } from "../api/types";
import { allowListsOf } from "../clusters/cluster";
import type { FormValues } from "../forms/FormValues";
import { CheckList, Input, Select } from "../forms/fields";

interface Props {
  initial: Partial<Cluster>;
}

export function AccessFields({ initial, ownUsers }: Props & { ownUsers?: boolean }) {
  const acls = useList("ACLs");
  return (
    <>
      <Select
        label="ACL"
        name="ACLName"
        required={!ownUsers}
        blank={ownUsers ? "Keep the cluster's own users" : "Choose an ACL"}
        options={acls.map((acl) => acl.Name)}
        defaultValue={initial.ACLName}
        hint="The users who can log in. open-access needs no password."
      />
      <AllowListFields initial={initial} />
    </>
  );
}

export function AllowListFields({ initial }: Props) {
  return (
    <CheckList
      label="Allow lists"
      name="SecurityGroupIds"
      options={useList("SecurityGroups").map((group) => group.SecurityGroupId)}
      selected={allowListsOf(initial)}
      hint="With none, every address may connect. Manage them under Network."
    />
  );
}

export function BackupFields({ initial }: Props) {
  return (
    <>
      <Input
        label="Retention in days"
        name="SnapshotRetentionLimit"
        type="number"
        min={0}
        max={35}
        required
        defaultValue={initial.SnapshotRetentionLimit ?? 7}
        hint="0 turns off daily snapshots and point-in-time restore."
      />
      <Input
        label="Snapshot window"
        name="SnapshotWindow"
        placeholder="Automatic"
        defaultValue={initial.SnapshotWindow}
        hint="In UTC, such as 03:00-04:00."
      />
    </>
  );
}

export function MaintenanceFields({ initial }: Props) {
  const versions = useList("EngineVersions");
  const groups = useList("ParameterGroups");
  return (
    <>
      <Select
        label="Engine version"
        name="Engine"
        blank={initial.Engine ? undefined : "Default"}
        options={versions.map(engineOf)}
        defaultValue={engineOf(initial)}
      />
      <Select
        label="Parameter group"
        name="ParameterGroupName"
        blank={initial.ParameterGroupName ? undefined : "Default"}
        options={groups.map((group) => group.Name)}
        defaultValue={initial.ParameterGroupName}
      />
      <Input
        label="Maintenance window"
        name="MaintenanceWindow"
        placeholder="Automatic"
        defaultValue={initial.MaintenanceWindow}
        hint="In UTC, such as sun:05:00-sun:06:00."
      />
      <Input
        label="Send events to"
        name="SnsTopicArn"
        placeholder="Optional"
        defaultValue={initial.SnsTopicArn}
        hint="An SNS topic ARN or a webhook URL."
      />
    </>
  );
}

const engineOf = ({ Engine, EngineVersion }: Partial<Cluster>) => [Engine, EngineVersion].join(" ");

export function readSettings(values: FormValues) {
  const [Engine, EngineVersion] = values.words("Engine");
  return {
    ...values.filled(
      "Description",
      "ACLName",
      "SnapshotWindow",
      "ParameterGroupName",
      "MaintenanceWindow",
      "SnsTopicArn",
    ),
    SecurityGroupIds: values.all("SecurityGroupIds"),
    SnapshotRetentionLimit: values.number("SnapshotRetentionLimit"),
    Engine,
    EngineVersion,
  };
}
