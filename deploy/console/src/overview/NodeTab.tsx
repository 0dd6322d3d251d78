import { LockIcon } from "lucide-react";
import { useLayoutEffect, useRef } from "react";
import { Link, useParams } from "react-router";
import { useAction } from "../api/queries";
import { useReadOnly } from "../api/session";
import type { Cluster, Member, ShardHealth } from "../api/types";
import { clusterPath, formatEndpoint, useCluster } from "../clusters/cluster";
import { shardName } from "../clusters/shardNames";
import { formatBytes } from "../text/format";
import { Boundary } from "../ui/Boundary";
import { Card } from "../ui/Card";
import { Copyable } from "../ui/Copyable";
import { Empty } from "../ui/Empty";
import { Facts } from "../ui/Facts";
import { Notice } from "../ui/Notice";
import { Timestamp } from "../ui/Timestamp";
import { describeRole } from "./roles";
import { UsageTiles } from "./usage";

export function NodeTab() {
  const cluster = useCluster();
  const { node = "" } = useParams();
  const readOnly = useReadOnly();
  const { Shards } = useAction("DescribeClusterHealth", { ClusterName: cluster.Name }).data;
  const shard = Shards.find((each) => each.Members.some((member) => member.Name === node));
  const member = shard?.Members.find((each) => each.Name === node);
  if (!shard || !member)
    return (
      <Card>
        <Empty title={`This cluster has no node named ${node}`}>It may have been removed.</Empty>
      </Card>
    );
  return (
    <>
      <NodeCard cluster={cluster} shard={shard} member={member} />
      {member.Role !== "log-voter" && <UsageTiles cluster={cluster} node={node} />}
      <Card title="Recent log" description="Up to 500 lines, the newest last.">
        {readOnly ? (
          <Empty icon={LockIcon} title="Reading logs is for administrators" />
        ) : (
          <Boundary>
            <NodeLog cluster={cluster.Name} node={node} />
          </Boundary>
        )}
      </Card>
    </>
  );
}

function NodeCard({
  cluster,
  shard,
  member,
}: {
  cluster: Cluster;
  shard: ShardHealth;
  member: Member;
}) {
  const input = { ClusterName: cluster.Name, NodeName: member.Name };
  const {
    Version,
    DiskFreeBytes = 0,
    DiskTotalBytes,
  } = useAction("DescribeNode", input, 5000).data;
  const metrics = new URLSearchParams({ node: member.Name }).toString();
  return (
    <Card
      title={member.Name}
      actions={<Link to={`${clusterPath(cluster.Name)}/metrics?${metrics}`}>Show its metrics</Link>}
    >
      {!member.Online && <Absence member={member} />}
      <Facts
        items={{
          Role: describeRole(member),
          Shard: `${shardName(shard.Name)} (${shard.Name} in the API)`,
          Zone: member.Zone,
          Address: member.Port ? (
            <Copyable label="address" text={formatEndpoint(member)} />
          ) : (
            "None; it stores only the log"
          ),
          "Name in logs and on the command line": <code>{member.MemberName}</code>,
          ...(member.Restart && { "Last restart": <Timestamp seconds={member.Restart.Time} /> }),
          Version: Version ?? "Unknown",
          Disk: DiskTotalBytes
            ? `${formatBytes(DiskFreeBytes)} free of ${formatBytes(DiskTotalBytes)}`
            : "Unknown",
        }}
      />
    </Card>
  );
}

function Absence({ member: { Restart, OfflineReason } }: { member: Member }) {
  return Restart?.Stage ? (
    <Notice tone="warning">
      This node is {Restart.Stage} after a restart at <Timestamp seconds={Restart.Time} />.
    </Notice>
  ) : (
    <Notice tone="bad">This node is not serving: {OfflineReason || "no answer"}.</Notice>
  );
}

/** Follows the end of the log, unless the reader has scrolled up. */
function NodeLog({ cluster, node }: { cluster: string; node: string }) {
  const { Lines } = useAction("ReadNodeLog", { ClusterName: cluster, NodeName: node }, 5000).data;
  const box = useRef<HTMLPreElement>(null);
  const following = useRef(true);
  useLayoutEffect(() => {
    if (following.current) box.current?.scrollTo({ top: box.current.scrollHeight });
  }, [Lines]);
  if (Lines.length === 0) return <Empty title="The log is empty" />;
  return (
    <pre
      ref={box}
      className="node-log"
      role="group"
      aria-label="Log lines"
      tabIndex={0}
      onScroll={({ currentTarget: { scrollHeight, scrollTop, clientHeight } }) => {
        following.current = scrollHeight - scrollTop - clientHeight < 20;
      }}
    >
      {Lines.join("\n")}
    </pre>
  );
}
