import { useAction } from "../api/queries";
import { useCluster } from "../clusters/cluster";
import { ConnectCard } from "./ConnectCard";
import { VerdictPanel } from "./VerdictPanel";
import { ZoneMap } from "./ZoneMap";
import { UsageTiles } from "./usage";
import { useVerdict } from "./verdict";

export function OverviewTab() {
  const cluster = useCluster();
  const health = useAction("DescribeClusterHealth", { ClusterName: cluster.Name }).data;
  const { toneOf } = useVerdict(cluster);
  return (
    <>
      <VerdictPanel cluster={cluster} />
      <UsageTiles cluster={cluster} memoryTone={toneOf("memory")} />
      <ZoneMap cluster={cluster} shards={health.Shards} />
      <ConnectCard cluster={cluster} health={health} />
    </>
  );
}
