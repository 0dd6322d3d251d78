import { TimerIcon } from "lucide-react";
import { useState } from "react";
import { Link } from "react-router";
import { useAction } from "../api/queries";
import { useReadOnly } from "../api/session";
import type { Excerpt } from "../api/types";
import { nodePath, useCluster } from "../clusters/cluster";
import { Checkbox } from "../forms/fields";
import { displayBytes } from "../text/bytes";
import { formatMicros } from "../text/format";
import { Card } from "../ui/Card";
import { Empty } from "../ui/Empty";
import { Captioned, Table } from "../ui/Table";
import { Timestamp } from "../ui/Timestamp";
import { UnreachableNodes } from "./UnreachableNodes";

const commandLine = (words: Excerpt[]) => words.map((word) => displayBytes(word)).join(" ");

export function SlowLogTab() {
  const cluster = useCluster().Name;
  const log = useAction("DescribeSlowLog", { ClusterName: cluster }, 5000).data;
  const readOnly = useReadOnly();
  const [showAll, setShowAll] = useState(false);
  return (
    <Card
      title="Slow log"
      actions={
        <Checkbox
          label="Show monitoring commands"
          checked={showAll}
          onChange={(event) => setShowAll(event.target.checked)}
        />
      }
      description={
        readOnly
          ? "Arguments contain data, so only administrators see them."
          : "The newest slow commands of all nodes."
      }
    >
      <UnreachableNodes names={log.Unreachable} />
      <Table
        rows={log.Results.filter((entry) => showAll || !entry.Monitoring)}
        columns={{
          Time: (entry) => <Timestamp seconds={entry.Time} />,
          Duration: (entry) => formatMicros(entry.Micros),
          Command: (entry) => <code>{commandLine(entry.Arguments)}</code>,
          Node: (entry) => (
            <Captioned caption={`from ${entry.Client}`}>
              <Link to={nodePath(cluster, entry.Node)}>{entry.Node}</Link>
            </Captioned>
          ),
        }}
        empty={
          <Empty icon={TimerIcon} title="No slow commands">
            Commands appear here when they exceed the parameter <code>slowlog-log-slower-than</code>
            .
          </Empty>
        }
      />
    </Card>
  );
}
