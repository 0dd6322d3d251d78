import { memo, type ReactNode } from "react";
import type { Excerpt } from "../api/types";
import { displayBytes } from "../text/bytes";
import { Table } from "../ui/Table";
import { decodeUtf8, encodeUtf8, excerptOf, isComplete } from "./binary";
import { formatJson } from "./json";
import "./keys.css";

/** Beyond this length, an element for each token would slow the page down. */
const MAX_COLORED = 20_000;
const COLORED_TOKEN = /("[^"\\]*(?:\\.[^"\\]*)*":?|[^\s{}[\],"]+)/;

/** Shows bytes as text. Complete JSON is indented, unless `raw` is set. */
export const ValueText = memo(function ValueText(props: { value: Excerpt; raw?: boolean }) {
  const { value, raw } = props;
  const json = raw ? undefined : indented(value);
  const text = displayBytes(json ? excerptOf(encodeUtf8(json)) : value, true);
  const mayScroll = text.length > 200 || text.includes("\n");
  return (
    <pre className="value" tabIndex={mayScroll ? 0 : undefined}>
      {json && text.length <= MAX_COLORED ? text.split(COLORED_TOKEN).map(colored) : text}
    </pre>
  );
});

/** Returns undefined unless the value is a complete JSON object or array. */
export const indented = (value: Excerpt) =>
  isComplete(value) ? formatJson(decodeUtf8(atob(value.Base64)) ?? "") : undefined;

function colored(part: string, index: number) {
  if (index % 2 === 0) return part;
  const kind = part.endsWith(":") ? "name" : part.startsWith('"') ? "string" : "literal";
  return (
    <span key={index} className={`json-${kind}`}>
      {part}
    </span>
  );
}

interface TableProps {
  columns: string[];
  rows: Excerpt[][];
  actions?: (row: Excerpt[]) => ReactNode;
}

export function ValueTable({ columns, rows, actions }: TableProps) {
  const cell = (index: number) => (row: Excerpt[]) =>
    row[index] && <ValueText value={row[index]} />;
  return (
    <Table
      rows={rows}
      columns={Object.fromEntries(columns.map((heading, index) => [heading, cell(index)]))}
      actions={actions}
    />
  );
}
