import { useState } from "react";
import { useList } from "../api/queries";
import type { Cluster, Endpoint, Responses } from "../api/types";
import { formatEndpoint } from "../clusters/cluster";
import { Choices } from "../forms/Choices";
import { Card } from "../ui/Card";
import { CodeBlock } from "../ui/CodeBlock";
import { Copyable } from "../ui/Copyable";
import { Facts } from "../ui/Facts";
import { SNIPPETS } from "./snippets";

interface Props {
  cluster: Cluster;
  health: Responses["DescribeClusterHealth"];
}

const copyable = (label: string, endpoint?: Endpoint) =>
  endpoint && <Copyable label={label} text={formatEndpoint(endpoint)} />;

export function ConnectCard({ cluster, health }: Props) {
  const certificate = health.CaCertificate;
  const caFile = health.CaFile ?? (certificate && "ca.crt");
  const [client, setClient] = useState<keyof typeof SNIPPETS>("redis-cli");
  const acl = useList("ACLs").find((each) => each.Name === cluster.ACLName);
  const endpoint = cluster.ClusterEndpoint;
  const nodes = (health.Shards[0]?.Members ?? []).filter((member) =>
    ["primary", "replica"].includes(member.Role),
  );
  // The endpoint of an adopted cluster may be one node's own port, which fails with that node.
  const isOneNode = nodes.some((node) => formatEndpoint(node) === formatEndpoint(endpoint));
  const seeds = isOneNode ? nodes : [endpoint];
  const user = acl?.UserNames.find((name) => name !== "default");
  const clients = Object.keys(SNIPPETS) as (typeof client)[];
  return (
    <Card
      title="Connect"
      description={
        !acl
          ? "This cluster keeps its own users. Add your login to the snippet."
          : user && `Set REDIS_PASSWORD to the password or login token of the user “${user}”.`
      }
      actions={
        certificate && (
          <a
            download="ca.crt"
            href={`data:application/x-pem-file,${encodeURIComponent(certificate)}`}
          >
            Download the CA certificate
          </a>
        )
      }
    >
      <Choices
        label="Client"
        options={clients.map((value) => ({ value, title: value }))}
        value={client}
        onChange={setClient}
      />
      <CodeBlock
        text={SNIPPETS[client]({ seeds, endpoint, user, caFile }).filter(Boolean).join("\n")}
      />
      <Facts
        items={{
          "For cluster clients": copyable("cluster endpoint", cluster.ClusterEndpoint),
          "For single-server clients": copyable("proxy endpoint", cluster.ProxyEndpoint),
          "For Sentinel clients": copyable("Sentinel endpoint", cluster.SentinelEndpoint),
        }}
      />
    </Card>
  );
}
