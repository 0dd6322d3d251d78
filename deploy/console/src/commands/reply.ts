import type { Excerpt } from "../api/types";
import { decodeUtf8, excerptOf, isComplete } from "../keys/binary";
import { displayBytes } from "../text/bytes";
import { formatNumber } from "../text/format";

export interface Reply {
  Kind: "status" | "error" | "integer" | "string" | "nil" | "array";
  Value: Excerpt;
  Elements: Reply[];
  /** The elements that were not read. */
  Omitted: number;
}

/** Lays a reply out as redis-cli does. */
export function formatReply(reply: Reply) {
  const bytes = atob(reply.Value.Base64);
  const isReport = bytes.includes("\n") && isComplete(reply.Value) && decodeUtf8(bytes);
  return isReport
    ? displayBytes(excerptOf(bytes.replaceAll("\r\n", "\n").replace(/\n$/, "")), true)
    : formatElement(reply, 0);
}

function formatElement(reply: Reply, indent: number): string {
  const text = displayBytes(reply.Value);
  switch (reply.Kind) {
    case "status":
      return text;
    case "string":
      return isComplete(reply.Value) ? `"${text}"` : `"${text}`;
    case "nil":
      return "(nil)";
    case "array": {
      const width = String(reply.Elements.length).length;
      const lines = reply.Elements.map(
        (element, index) =>
          `${String(index + 1).padStart(width)}) ${formatElement(element, indent + width + 2)}`,
      );
      if (reply.Omitted > 0) lines.push(`… ${formatNumber(reply.Omitted)} more`);
      return lines.join(`\n${" ".repeat(indent)}`) || "(empty array)";
    }
    default:
      return `(${reply.Kind}) ${text}`;
  }
}
