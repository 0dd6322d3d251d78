import { useState } from "react";
import { Link } from "react-router";
import { formatReply, type Reply } from "../commands/reply";
import { keyPath } from "../keys/requests";
import { ValueText } from "../keys/ValueText";
import { displayBytes } from "../text/bytes";
import { Dialog } from "../ui/Dialog";
import { Table } from "../ui/Table";
import { readableFields } from "./hits";
import type { Index, Matches } from "./types";

type Row = Matches["Rows"][number];

const MAX_CELL_CHARACTERS = 80;
const DOCUMENT = "$";

const textOf = (reply?: Reply) =>
  !reply ? "" : reply.Kind === "string" ? displayBytes(reply.Value) : formatReply(reply);

function cell(row: Row, name: string) {
  const characters = Array.from(textOf(row.Fields.find(([each]) => textOf(each) === name)?.[1]));
  const mark = characters.length > MAX_CELL_CHARACTERS ? "…" : "";
  return characters.slice(0, MAX_CELL_CHARACTERS).join("") + mark;
}

/** Maps the reply's names to headings: the indexed fields, and what the query has computed. */
function headings(index: Index, rows: Row[], everyField: boolean) {
  const returned = new Set(rows.flatMap((row) => row.Fields.map(([name]) => textOf(name))));
  const isJson = index.KeyType === "JSON";
  const found = new Map<string, string>();
  for (const { Name, Path } of everyField ? [] : readableFields(index)) {
    // FT.SEARCH returns only the first value of such a path.
    const note = isJson && /\*|\.\./.test(Path) ? " (first)" : "";
    found.set(isJson ? Name : Path, `@${Name}${note}`);
  }
  for (const name of returned) {
    const isComputed = isJson ? name !== DOCUMENT : /^__.*_score$/.test(name);
    if ((everyField || isComputed) && !found.has(name)) found.set(name, `@${name}`);
  }
  return [...found];
}

interface Props {
  clusterName: string;
  index: Index;
  rows: Row[];
  /** Whether the query has chosen the fields, so that each gets a column. */
  everyField: boolean;
}

export function HitTable({ clusterName, index, rows, everyField }: Props) {
  const [open, setOpen] = useState<Row>();
  const key = ({ Key }: Row) =>
    Key && (
      <Link to={keyPath(clusterName, Key.Base64)}>
        <code>{displayBytes(Key)}</code>
      </Link>
    );
  return (
    <>
      <Table
        rows={rows}
        columns={{
          ...(rows[0]?.Key && { Key: key }),
          ...(rows[0]?.Score && { Score: (row: Row) => row.Score }),
          ...Object.fromEntries(
            headings(index, rows, everyField).map(([name, heading]) => [
              heading,
              (row: Row) => cell(row, name),
            ]),
          ),
        }}
        actions={(row) =>
          row.Fields.length > 0 && (
            <button type="button" onClick={() => setOpen(row)}>
              Show all
            </button>
          )
        }
      />
      {open && (
        <Dialog
          title={open.Key ? displayBytes(open.Key) : "Row"}
          onClose={() => setOpen(undefined)}
        >
          <Fields row={open} everyField={everyField || index.KeyType !== "JSON"} />
        </Dialog>
      )}
    </>
  );
}

function Fields({ row, everyField }: { row: Row; everyField: boolean }) {
  return (
    <dl className="hit-fields">
      {row.Fields.filter(([name]) => everyField || textOf(name) === DOCUMENT).map(
        ([name, value], position) => (
          <div key={position}>
            <dt>{everyField ? textOf(name) : "Document"}</dt>
            <dd>
              {value?.Kind === "string" ? (
                <ValueText value={value.Value} />
              ) : (
                <pre>{textOf(value)}</pre>
              )}
            </dd>
          </div>
        ),
      )}
    </dl>
  );
}
