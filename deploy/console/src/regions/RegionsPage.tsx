import { GlobeIcon } from "lucide-react";
import { Link } from "react-router";
import { useList } from "../api/queries";
import { clusterPath } from "../clusters/cluster";
import { withShardNames } from "../clusters/shardNames";
import { DeleteDialog, inUseBy } from "../forms/DeleteDialog";
import { plural } from "../text/format";
import { StatusBadge } from "../ui/Badge";
import { Card } from "../ui/Card";
import { Empty } from "../ui/Empty";
import { Notice } from "../ui/Notice";
import { Page } from "../ui/Page";
import { Captioned, Table } from "../ui/Table";
import { LinkTable } from "./LinkTable";
import { CreateGroupDialog, ScaleGroupDialog } from "./groupDialogs";
import { AbandonRegionDialog, AddRegionDialog, RemoveRegionDialog } from "./regionDialogs";
import "./regions.css";
import type { MultiRegionCluster } from "./types";

export function RegionsPage() {
  const groups = useList("MultiRegionClusters", { ShowClusterDetails: true });
  return (
    <Page
      title="Regions"
      description="Clusters that all take writes, and exchange them asynchronously."
      actions={<CreateGroupDialog />}
    >
      {groups.map((group) => (
        <GroupCard key={group.MultiRegionClusterName} group={group} />
      ))}
      {groups.length === 0 && (
        <Card>
          <Empty icon={GlobeIcon} title="No Multi-Region clusters yet">
            Create one, and then add two to five regions to it.
          </Empty>
        </Card>
      )}
    </Page>
  );
}

function GroupCard({ group }: { group: MultiRegionCluster }) {
  const clusters = useList("Clusters");
  const facts = [
    plural(group.NumberOfShards, "shard"),
    group.NodeType,
    group.TLSEnabled ? "TLS" : "no TLS",
    group.Description,
  ];
  const stepOf = (name: string) => clusters.find((each) => each.Name === name)?.Operation?.Step;
  return (
    <Card
      title={group.MultiRegionClusterName}
      description={facts.filter(Boolean).join(" · ")}
      actions={
        <>
          <AddRegionDialog group={group} />
          <ScaleGroupDialog group={group} />
          <DeleteDialog
            name={group.MultiRegionClusterName}
            action="DeleteMultiRegionCluster"
            member="MultiRegionClusterName"
            unavailable={inUseBy(group.Clusters.map((each) => each.ClusterName))}
          />
        </>
      }
    >
      {group.StatusReason && <Notice tone="warning">{withShardNames(group.StatusReason)}</Notice>}
      <div className="regions stack">
        <Table
          rows={group.Clusters}
          rowKey={(region) => region.ClusterName}
          columns={{
            Region: (region) => (
              <>
                <Captioned>{region.Region}</Captioned>
                <Link to={clusterPath(region.ClusterName)}>{region.ClusterName}</Link>
              </>
            ),
            Status: (region) => (
              <>
                <StatusBadge status={region.Status} />
                <small className="detail">{stepOf(region.ClusterName)}</small>
              </>
            ),
          }}
          actions={(region) =>
            region.Status === "deleting" ? (
              <AbandonRegionDialog region={region} />
            ) : (
              <RemoveRegionDialog group={group} region={region} />
            )
          }
          empty={
            <Empty icon={GlobeIcon} title="No regions yet">
              Each region is a cluster of its own. Links begin with the second.
            </Empty>
          }
        />
        <LinkTable regions={group.Clusters} />
      </div>
    </Card>
  );
}
