import { BellIcon } from "lucide-react";
import { useCluster } from "../clusters/cluster";
import { withShardNames } from "../clusters/shardNames";
import type { Option } from "../forms/fields";
import { Badge, type Tone } from "../ui/Badge";
import { Empty } from "../ui/Empty";
import { LoadMore } from "../ui/LoadMore";
import { Captioned, Table } from "../ui/Table";
import { Timestamp } from "../ui/Timestamp";
import { type Filter, Filtered, useFilteredPages } from "./Filtered";

const DAYS = 14;

const SOURCES: Option[] = [
  ["cluster", "Clusters"],
  ["user", "Users"],
  ["acl", "ACLs"],
  ["parameter-group", "Parameter groups"],
  ["subnet-group", "Subnet groups"],
];

function toneOf(name: string): Tone {
  if (name.endsWith("Failed")) return "bad";
  if (/(Unavailable|Held)$/.test(name)) return "warning";
  return /(Complete|Recovered)$/.test(name) ? "good" : "neutral";
}

export function EventsCard({ clusterName }: { clusterName?: string }) {
  return (
    <Filtered
      placeholder="Name, event or message"
      choice={clusterName ? undefined : { label: "Source", options: SOURCES }}
    >
      {(filter) => <EventsTable clusterName={clusterName} filter={filter} />}
    </Filtered>
  );
}

function EventsTable({ clusterName, filter }: { clusterName?: string; filter: Filter }) {
  const { query, filtered } = useFilteredPages("DescribeEvents", filter, {
    StartTime: filter.StartTime ?? 0,
    SourceName: clusterName,
    SourceType: clusterName ? "cluster" : filter.choice,
  });
  return (
    <>
      <Table
        rows={query.data.pages.flatMap((page) => page.Events)}
        columns={{
          Time: (event) => <Timestamp seconds={event.Date} />,
          Source: (event) => <Captioned caption={event.SourceType}>{event.SourceName}</Captioned>,
          Event: ({ Name }) => Name && <Badge tone={toneOf(Name)}>{Name}</Badge>,
          Message: (event) => withShardNames(event.Message),
        }}
        empty={
          <Empty
            icon={BellIcon}
            title={`No ${filtered ? "such " : ""}events in the last ${DAYS} days`}
          >
            Failovers, replacements, scaling and snapshots are reported here.
          </Empty>
        }
      />
      <LoadMore query={query} />
    </>
  );
}

export function EventsTab() {
  return <EventsCard clusterName={useCluster().Name} />;
}
