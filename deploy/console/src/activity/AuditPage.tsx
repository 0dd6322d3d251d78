import { Badge, type Tone } from "../ui/Badge";
import { Empty } from "../ui/Empty";
import { LoadMore } from "../ui/LoadMore";
import { Page } from "../ui/Page";
import { Captioned, Table } from "../ui/Table";
import { Timestamp } from "../ui/Timestamp";
import { type Filter, Filtered, useFilteredPages } from "./Filtered";

const TONES: Partial<Record<string, Tone>> = { ok: "good", started: "neutral" };

export function AuditPage() {
  return (
    <Page title="Audit log" description="Who changed what, through the API or this console.">
      <Filtered
        placeholder="Action, resource, caller or address"
        choice={{
          label: "Outcome",
          options: [
            ["ok", "Succeeded"],
            ["failed", "Refused or failed"],
          ],
        }}
      >
        {(filter) => <AuditTable filter={filter} />}
      </Filtered>
    </Page>
  );
}

function AuditTable({ filter }: { filter: Filter }) {
  const { query, filtered } = useFilteredPages("DescribeAuditLog", filter, {
    Succeeded: filter.choice && filter.choice === "ok",
  });
  return (
    <>
      <Table
        rows={query.data.pages.flatMap((page) => page.Entries)}
        columns={{
          Time: (entry) => <Timestamp seconds={entry.Time} />,
          Caller: (entry) => (
            <Captioned caption={`${entry.Via}, ${entry.Address}`}>
              <code className="caller">{entry.AccessKeyId}</code>
            </Captioned>
          ),
          Action: (entry) =>
            Object.keys(entry.Request ?? {}).length > 0 ? (
              <details>
                <summary>{entry.Action}</summary>
                <pre className="value">{JSON.stringify(entry.Request, null, 2)}</pre>
              </details>
            ) : (
              entry.Action
            ),
          Resource: (entry) => entry.Resource,
          Outcome: (entry) => <Badge tone={TONES[entry.Outcome] ?? "bad"}>{entry.Outcome}</Badge>,
        }}
        empty={<Empty title={filtered ? "No entries match" : "Nothing has been changed yet"} />}
      />
      <LoadMore query={query} />
    </>
  );
}
