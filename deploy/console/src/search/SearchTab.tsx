import { TextSearchIcon } from "lucide-react";
import { Link, useSearchParams } from "react-router";
import { usePages } from "../api/queries";
import { useCluster } from "../clusters/cluster";
import { keyPath } from "../keys/requests";
import { displayBytes } from "../text/bytes";
import { formatBytes, formatNumber, plural } from "../text/format";
import { Badge } from "../ui/Badge";
import { Card } from "../ui/Card";
import { CodeBlock } from "../ui/CodeBlock";
import { Empty } from "../ui/Empty";
import { LoadMore } from "../ui/LoadMore";
import { Notice } from "../ui/Notice";
import { Captioned, Table } from "../ui/Table";
import { QueryCard } from "./QueryCard";
import type { Index } from "./types";
import "./search.css";

export function SearchTab() {
  const cluster = useCluster();
  const query = usePages("DescribeIndexes", { ClusterName: cluster.Name });
  const indexes = query.data.pages.flatMap((page) => page.Indexes);
  const wanted = useSearchParams()[0].get("index");
  const selected = indexes.find((index) => index.Name.Base64 === wanted) ?? indexes[0];
  if (!selected)
    return (
      <Card>
        <Empty icon={TextSearchIcon} title="This cluster has no search indexes">
          An index finds hashes and JSON documents by text, tag, number, place or vector. Create one
          on the command line:
        </Empty>
        <CodeBlock text="FT.CREATE products ON HASH PREFIX 1 product: SCHEMA name TEXT price NUMERIC" />
      </Card>
    );
  return (
    <>
      <Card title="Indexes">
        <Table
          rows={indexes}
          rowKey={(index) => index.Name.Base64}
          columns={{
            Name: (index) => (
              <Captioned caption={describeKeys(index)}>
                <Link
                  to={`?index=${encodeURIComponent(index.Name.Base64)}`}
                  className="index-name"
                  aria-current={index === selected}
                >
                  {displayBytes(index.Name)}
                </Link>
              </Captioned>
            ),
            Status: (index) => <Status index={index} />,
            Documents: (index) => formatNumber(index.Documents),
            Memory: (index) => formatBytes(index.MemoryBytes),
          }}
        />
        <LoadMore query={query} />
      </Card>
      <div className="index-details" key={selected.Name.Base64}>
        <QueryCard clusterName={cluster.Name} index={selected} />
        <Schema clusterName={cluster.Name} index={selected} />
      </div>
    </>
  );
}

function describeKeys({ KeyType, Prefixes, Filter }: Index) {
  const patterns = Prefixes.map((prefix) => `${displayBytes(prefix)}*`).join(", ") || "*";
  return `${KeyType === "JSON" ? "JSON" : "Hashes"} in ${patterns}${Filter ? ` if ${Filter}` : ""}`;
}

function Status({ index }: { index: Index }) {
  if (index.State === "ready") return <Badge tone="good">ready</Badge>;
  if (index.State === "failed") return <Badge tone="bad">failed</Badge>;
  return (
    <>
      <Badge tone="busy">indexing, {Math.floor(100 * index.Progress)}%</Badge>
      <progress aria-label="Backfill" value={index.Progress} />
    </>
  );
}

function Schema({ clusterName, index }: { clusterName: string; index: Index }) {
  const failure = index.LastFailure;
  return (
    <Card title="Schema">
      {index.Failures > 0 && (
        <Notice tone="warning">
          {plural(index.Failures, "key")} could not be indexed.
          {failure && (
            <>
              {" "}
              The last was{" "}
              <Link to={keyPath(clusterName, failure.Key.Base64)}>{displayBytes(failure.Key)}</Link>
              : {failure.Message}
            </>
          )}
        </Notice>
      )}
      <Table
        rows={index.Fields}
        columns={{
          Field: ({ Name, Path }) => (
            <Captioned caption={Path === Name ? undefined : Path}>{Name}</Captioned>
          ),
          Type: ({ Type, Options }) => (
            <>
              {Type}
              <small>{Options}</small>
            </>
          ),
        }}
      />
    </Card>
  );
}
