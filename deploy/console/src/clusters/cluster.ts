import { useOutletContext } from "react-router";
import type { Cluster, Endpoint } from "../api/types";
import { formatAddress, plural } from "../text/format";

/** Returns the cluster of the surrounding ClusterPage. */
export const useCluster = () => useOutletContext<Cluster>();

export const clusterPath = (name: string) => `/clusters/${encodeURIComponent(name)}`;

export const nodePath = (cluster: string, node: string) =>
  `${clusterPath(cluster)}/nodes/${encodeURIComponent(node)}`;

export const hasFailed = (cluster: Pick<Cluster, "Status">) => cluster.Status.endsWith("failed");

/** Only adopted clusters have no subnet group. */
export const isAdopted = (cluster: Cluster) => !cluster.SubnetGroupName;

export const isTiered = (cluster: Partial<Cluster>) => cluster.DataTiering === "true";

export const isRunning = (cluster: Pick<Cluster, "Status">) =>
  !hasFailed(cluster) && !["creating", "deleting"].includes(cluster.Status);

export const busyReason = (cluster: Cluster) =>
  cluster.Status !== "available" &&
  `Not possible while the cluster's status is “${cluster.Status}”.`;

/** Returns the cluster as it will be once its pending updates are in force. Forms start from it. */
export const asRequested = (cluster: Cluster): Cluster => ({
  ...cluster,
  ...cluster.PendingUpdates?.Settings,
  ...(cluster.PendingUpdates?.ACLs && { ACLName: cluster.PendingUpdates.ACLs.ACLToApply }),
  SecurityGroups: cluster.SecurityGroups?.filter((group) => group.Status !== "removing") ?? [],
});

export const describeShape = (cluster: Cluster) =>
  `${plural(cluster.NumberOfShards, "shard")} × ${plural(cluster.NumReplicasPerShard + 1, "node")}`;

export const allowListsOf = (cluster: Partial<Cluster>) =>
  cluster.SecurityGroups?.map((group) => group.SecurityGroupId) ?? [];

export const formatEndpoint = (endpoint?: Endpoint) =>
  endpoint ? formatAddress(endpoint.Address, endpoint.Port) : "None";
