import { DatabaseIcon } from "lucide-react";
import { NavLink, Outlet, useLocation, useParams } from "react-router";
import { EventsCard } from "../activity/EventsCard";
import { useList } from "../api/queries";
import { TakeSnapshotDialog } from "../backups/TakeSnapshotDialog";
import { NotFoundPage } from "../shell/NotFoundPage";
import { StatusBadge } from "../ui/Badge";
import { Boundary } from "../ui/Boundary";
import { Card } from "../ui/Card";
import { Empty } from "../ui/Empty";
import { Notice } from "../ui/Notice";
import { Page } from "../ui/Page";
import { DeleteClusterDialog } from "./DeleteClusterDialog";
import { OperationProgress } from "./OperationProgress";
import { ScaleDialog } from "./ScaleDialog";
import { asRequested, clusterPath, describeShape, hasFailed, isRunning } from "./cluster";
import { withShardNames } from "./shardNames";

const TABS = {
  Overview: "",
  Metrics: "/metrics",
  "Slow log": "/slow-log",
  "Hot keys": "/hot-keys",
  Keys: "/keys",
  Search: "/search",
  "Command line": "/commands",
  Backups: "/backups",
  Events: "/events",
  Settings: "/settings",
};

export function ClusterPage() {
  const { name = "" } = useParams();
  const { pathname } = useLocation();
  const cluster = useList("Clusters").find((each) => each.Name === name.toLowerCase());
  if (!cluster) return <NotFoundPage title={`There is no cluster named ${name}`} />;
  return (
    <Page
      title={cluster.Name}
      parent={{ to: "/clusters", label: "Clusters" }}
      badge={<StatusBadge status={cluster.Status} />}
      description={`${describeShape(cluster)} · ${cluster.NodeType} · ${cluster.Engine} ${cluster.EngineVersion}`}
      actions={
        <>
          <ScaleDialog cluster={asRequested(cluster)} />
          <TakeSnapshotDialog cluster={cluster} />
          <DeleteClusterDialog cluster={cluster} />
        </>
      }
    >
      {cluster.Operation && <OperationProgress operation={cluster.Operation} />}
      {cluster.StatusReason && (
        <Notice tone={hasFailed(cluster) ? "bad" : "warning"}>
          {withShardNames(cluster.StatusReason)}
        </Notice>
      )}
      {isRunning(cluster) ? (
        <>
          <nav className="tabs" aria-label="Cluster">
            {Object.entries(TABS).map(([label, path]) => (
              <NavLink key={label} to={clusterPath(name) + path} end>
                {label}
              </NavLink>
            ))}
          </nav>
          <Boundary key={pathname}>
            <Outlet context={cluster} />
          </Boundary>
        </>
      ) : cluster.Status === "creating" ? (
        <Card>
          <Empty icon={DatabaseIcon} title="Your cluster is starting">
            Connection details appear here when it is ready. You can leave this page.
          </Empty>
        </Card>
      ) : (
        <Boundary>
          <EventsCard clusterName={cluster.Name} />
        </Boundary>
      )}
    </Page>
  );
}
