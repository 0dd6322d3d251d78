import { Link } from "react-router";
import type { Cluster, Member, ShardHealth } from "../api/types";
import { FailoverDialog } from "../clusters/FailoverDialog";
import { nodePath } from "../clusters/cluster";
import { shardName } from "../clusters/shardNames";
import { Card } from "../ui/Card";
import { Empty } from "../ui/Empty";
import { Captioned, Table } from "../ui/Table";
import { describeRole, toneOfMember } from "./roles";

export function ZoneMap({ cluster, shards }: { cluster: Cluster; shards: ShardHealth[] }) {
  const zones = [
    ...new Set(shards.flatMap((shard) => shard.Members.map((member) => member.Zone))),
  ].sort();
  const zoneCell = (zone: string) => (shard: ShardHealth) =>
    shard.Members.filter((member) => member.Zone === zone).map((member) => (
      <MemberTile key={member.Name} cluster={cluster} member={member} />
    ));
  return (
    <Card title="Shards and zones" description="Open a node for its details and log.">
      <div className="zone-map">
        <Table
          rows={shards}
          rowKey={(shard) => shard.Name}
          columns={{
            Shard: (shard) => (
              <Captioned
                caption={shard.Slots ? `Slots ${shard.Slots.replaceAll(",", ", ")}` : "No slots"}
              >
                {shardName(shard.Name)}
              </Captioned>
            ),
            ...Object.fromEntries(zones.map((zone) => [`Zone ${zone}`, zoneCell(zone)])),
            Voters: (shard) => `${shard.VotersOnline} of ${shard.Voters}`,
          }}
          actions={(shard) => <FailoverDialog cluster={cluster} shard={shard} />}
          empty={<Empty title="No shard has reported yet" />}
        />
      </div>
    </Card>
  );
}

function MemberTile({ cluster, member }: { cluster: Cluster; member: Member }) {
  const state = member.Restart?.Stage ? "restarting" : member.Online ? member.Role : "offline";
  return (
    <Link to={nodePath(cluster.Name, member.Name)} className="member" data-role={state}>
      <div className="subject">
        <span className={`dot ${toneOfMember(member)}`} />
        {member.Name}
      </div>
      <small>{describeRole(member)}</small>
    </Link>
  );
}
