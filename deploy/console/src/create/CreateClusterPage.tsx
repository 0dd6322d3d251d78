import { useNavigate } from "react-router";
import { perform } from "../api/client";
import { queryClient, useList } from "../api/queries";
import { useReadOnly } from "../api/session";
import type { Cluster } from "../api/types";
import { BackupKeySelect } from "../backups/snapshotFields";
import { clusterPath } from "../clusters/cluster";
import { Form } from "../forms/Form";
import type { FormValues } from "../forms/FormValues";
import { TagFields, readTags } from "../forms/TagFields";
import { Checkbox, DescriptionInput, Input, NameInput, Select } from "../forms/fields";
import { SizeFields } from "../settings/SizeFields";
import {
  AllowListFields,
  BackupFields,
  MaintenanceFields,
  readSettings,
} from "../settings/settingFields";
import { Card } from "../ui/Card";
import { Page } from "../ui/Page";
import { LoginFields } from "./LoginFields";
import { SourceFields } from "./SourceFields";
import { withLogin } from "./login";
import { readSource, useSourceSettings } from "./source";

export function CreateClusterPage() {
  const navigate = useNavigate();
  const readOnly = useReadOnly();
  const initial = useSourceSettings();
  const clusters = useList("Clusters").map((cluster) => cluster.Name);
  const acls = useList("ACLs").map((acl) => acl.Name);
  async function create(values: FormValues) {
    const request = createRequest(values);
    const created = await withLogin(values, acls, (ACLName) =>
      perform<{ Cluster: Cluster }>("CreateCluster", { ...request, ACLName }),
    );
    await queryClient.refetchQueries({ queryKey: ["Clusters"] });
    await navigate(clusterPath(created.Cluster.Name));
  }
  return (
    <Page title="Create cluster" parent={{ to: "/clusters", label: "Clusters" }}>
      <Form
        submit="Create cluster"
        disabled={readOnly}
        onSubmit={create}
        onCancel={() => void navigate("/clusters")}
      >
        <Card>
          <div className="fields">
            <NameInput
              name="ClusterName"
              maxLength={40}
              pattern="[A-Za-z](-?[A-Za-z0-9])*"
              title="Start with a letter, and use only letters, digits and single hyphens between them."
              taken={clusters}
            />
            <DescriptionInput />
          </div>
        </Card>
        <Card
          title="Size"
          description="Every size stores a write on disk before acknowledging it. You can scale later."
        >
          <SizeFields initial={initial} />
        </Card>
        <Card title="Who can log in">
          <LoginFields initialAcl={initial.ACLName} />
        </Card>
        <Card title="Initial data">
          <SourceFields />
        </Card>
        <MoreSettings initial={initial} />
      </Form>
    </Page>
  );
}

/** Opens by itself when the settings come from the cluster being restored. */
function MoreSettings({ initial }: { initial: Partial<Cluster> }) {
  const subnetGroups = useList("SubnetGroups");
  const restoring = Object.keys(initial).length > 0;
  return (
    <details className="card more" open={restoring}>
      <summary>
        <span className="subject">More settings</span>{" "}
        <span className="muted">
          Network, backups, engine and tags.
          {!restoring && " By default, TLS is on and backups are kept for 7 days."}
        </span>
      </summary>
      <div className="stack">
        <h2>Network</h2>
        <div className="fields">
          <AllowListFields initial={initial} />
          <Select
            label="Subnet group"
            name="SubnetGroupName"
            options={subnetGroups.map((group) => group.Name)}
            defaultValue={initial.SubnetGroupName ?? "default"}
            hint="The zones to spread the nodes over."
          />
          <Input
            label="Port"
            name="Port"
            type="number"
            min={1}
            max={65535}
            placeholder="Automatic"
          />
        </div>
        <Checkbox
          label="Require TLS (cannot be changed later)"
          name="TLSEnabled"
          defaultChecked={initial.TLSEnabled ?? true}
        />
        <h2>Backups</h2>
        <div className="fields">
          <BackupFields initial={initial} />
          <BackupKeySelect blank="None" value={initial.KmsKeyId} />
        </div>
        <h2>Engine and maintenance</h2>
        <div className="fields pairs">
          <MaintenanceFields initial={initial} />
        </div>
        <Checkbox
          label="Apply service updates in the maintenance window"
          name="AutoMinorVersionUpgrade"
          defaultChecked={initial.AutoMinorVersionUpgrade ?? true}
        />
        <h2>Tags</h2>
        <TagFields />
      </div>
    </details>
  );
}

function createRequest(values: FormValues) {
  return {
    ...values.filled("ClusterName", "NodeType", "SubnetGroupName", "KmsKeyId"),
    ...readSettings(values),
    ...readSource(values),
    NumShards: values.number("NumShards"),
    NumReplicasPerShard: values.number("NumReplicasPerShard"),
    SingleNode: values.number("NumReplicasPerShard") === 0,
    DataTiering: values.checked("DataTiering"),
    Port: values.number("Port"),
    TLSEnabled: values.checked("TLSEnabled"),
    AutoMinorVersionUpgrade: values.checked("AutoMinorVersionUpgrade"),
    Tags: readTags(values),
  };
}
