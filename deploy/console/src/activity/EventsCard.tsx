import { BellIcon } from "lucide-react";
import { useCluster } from "../clusters/cluster";
import type { Option } from "../forms/fields";
import { Badge } from "../ui/Badge";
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
          Event: ({ Name }) =>
            Name && (
              <Badge
                tone={
                  Name.endsWith("Failed") ? "bad" : Name.endsWith("Complete") ? "good" : "neutral"
                }
              >
                {Name}
              </Badge>
            ),
          Message: (event) => event.Message,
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
