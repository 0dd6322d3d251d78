import { Link } from "react-router";
import { allowListsOf, asRequested, isAdopted, isTiered, useCluster } from "../clusters/cluster";
import { plural } from "../text/format";
import { Card } from "../ui/Card";
import { Copyable } from "../ui/Copyable";
import { Facts } from "../ui/Facts";
import { AutoscalingCard } from "./AutoscalingCard";
import { EditSettingsDialog } from "./EditSettingsDialog";
import { TagsCard } from "./TagsCard";

export function SettingsTab() {
  const cluster = useCluster();
  return (
    <>
      <Card title="Settings" actions={<EditSettingsDialog cluster={asRequested(cluster)} />}>
        <Facts
          items={{
            Description: cluster.Description,
            ACL: cluster.ACLName && <Link to="/users">{cluster.ACLName}</Link>,
            "Allow lists": (
              <Link to="/network">
                {allowListsOf(cluster).join(", ") ||
                  (isAdopted(cluster)
                    ? "As configured in the cluster"
                    : "Every address may connect")}
              </Link>
            ),
            TLS: cluster.TLSEnabled ? "Required" : "Off",
            "Data tiering": isTiered(cluster) ? "On" : "Off",
            "Subnet group": cluster.SubnetGroupName,
            "Parameter group": cluster.ParameterGroupName && (
              <Link to={`/parameters/${cluster.ParameterGroupName}`}>
                {cluster.ParameterGroupName}
              </Link>
            ),
            Retention: plural(cluster.SnapshotRetentionLimit, "day"),
            "Snapshot window (UTC)": cluster.SnapshotWindow,
            "Backup key": cluster.KmsKeyId,
            "Disk encryption": cluster.DiskEncryption?.replace(/^./, (first) =>
              first.toUpperCase(),
            ),
            "Maintenance window (UTC)": cluster.MaintenanceWindow,
            "Service updates": cluster.AutoMinorVersionUpgrade ? "Automatic" : "Manual",
            "Events go to": cluster.SnsTopicArn,
            ARN: <Copyable label="ARN" text={cluster.ARN} />,
          }}
        />
      </Card>
      <AutoscalingCard cluster={cluster} />
      <TagsCard arn={cluster.ARN} />
    </>
  );
}
