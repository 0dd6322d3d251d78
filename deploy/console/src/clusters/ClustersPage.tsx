import { DatabaseIcon } from "lucide-react";
import { Link } from "react-router";
import { useList } from "../api/queries";
import type { Cluster } from "../api/types";
import { ActionLink } from "../forms/ActionButton";
import { MemoryMeter, UsageNumber } from "../overview/usage";
import { TONES, useVerdict } from "../overview/verdict";
import { Badge, StatusBadge } from "../ui/Badge";
import { Boundary } from "../ui/Boundary";
import { Card } from "../ui/Card";
import { Empty } from "../ui/Empty";
import { Page } from "../ui/Page";
import { Captioned, Table } from "../ui/Table";
import { AdoptDialog } from "./AdoptDialog";
import { clusterPath, describeShape, formatEndpoint, isRunning } from "./cluster";

export function ClustersPage() {
  const clusters = useList("Clusters");
  return (
    <Page
      title="Clusters"
      actions={
        <>
          <AdoptDialog />
          <ActionLink to="/create" label="Create cluster" variant="primary" />
        </>
      }
    >
      <Card>
        <Table
          rows={clusters}
          rowKey={(cluster) => cluster.Name}
          columns={{
            Name: (cluster) => (
              <>
                <Captioned caption={cluster.Description}>
                  <Link to={clusterPath(cluster.Name)}>{cluster.Name}</Link>
                </Captioned>
                <small>
                  {describeShape(cluster)} · {cluster.NodeType}
                </small>
                <small>
                  {formatEndpoint(cluster.ClusterEndpoint)} ·{" "}
                  {cluster.TLSEnabled ? "TLS" : "no TLS"}
                </small>
              </>
            ),
            Status: (cluster) => <StatusBadge status={cluster.Status} />,
            Data: (cluster) =>
              isRunning(cluster) ? (
                <Boundary>
                  <VerdictBadge cluster={cluster} />
                </Boundary>
              ) : (
                "–"
              ),
            Memory: (cluster) => <MemoryMeter cluster={cluster} />,
            Keys: (cluster) => <UsageNumber cluster={cluster} metric="keys" />,
            "Commands/s": (cluster) => <UsageNumber cluster={cluster} metric="commands" />,
            Connections: (cluster) => <UsageNumber cluster={cluster} metric="connections" />,
          }}
          empty={
            <Empty
              icon={DatabaseIcon}
              title="No clusters yet"
              action={<ActionLink to="/create" label="Create your first cluster" />}
            >
              Start empty, or bring your data from Redis or Valkey in an RDB file.
            </Empty>
          }
        />
      </Card>
    </Page>
  );
}

function VerdictBadge({ cluster }: { cluster: Cluster }) {
  const { main } = useVerdict(cluster);
  return <Badge tone={TONES[main.Status]}>{main.Label}</Badge>;
}
