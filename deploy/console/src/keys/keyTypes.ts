export const JSON_TYPE = "ReJSON-RL";
export const SERIES_TYPE = "TSDB-TYPE";

interface KeyType {
  label: string;
  /** The headings of its rows. A type without them has a single value. */
  columns?: string[];
  /** What its length counts, unless that is elements or bytes. */
  unit?: string;
  /** Whether its past value is one description instead of rows. */
  described?: boolean;
  /** The labels of a new element's parts, for the types that the console can write. */
  inputs?: { Field?: string; Value?: string };
}

/** By the reply of TYPE. */
export const KEY_TYPES: Record<string, KeyType> = {
  string: { label: "string", inputs: { Value: "Value" } },
  hash: { label: "hash", columns: ["Field", "Value"], inputs: { Field: "Field", Value: "Value" } },
  list: { label: "list", columns: ["Index", "Element"], inputs: { Value: "Element" } },
  set: { label: "set", columns: ["Member"], inputs: { Field: "Member" } },
  zset: {
    label: "sorted set",
    columns: ["Member", "Score"],
    inputs: { Field: "Member", Value: "Score" },
  },
  stream: {
    label: "stream",
    columns: ["ID", "Field", "Value"],
    inputs: { Field: "Field", Value: "Value" },
  },
  array: {
    label: "array",
    columns: ["Index", "Element"],
    inputs: { Field: "Index", Value: "Element" },
  },
  [JSON_TYPE]: { label: "JSON", inputs: { Value: "Document" } },
  [SERIES_TYPE]: { label: "time series", columns: ["Timestamp", "Value"], unit: "sample" },
  vectorset: { label: "vector set", columns: ["Element", "Attributes", "Vector"] },
  "MBbloom--": { label: "Bloom filter", columns: ["Property", "Value"], described: true },
  MBbloomCF: { label: "cuckoo filter", columns: ["Property", "Value"], described: true },
  "CMSk-TYPE": { label: "count-min sketch", columns: ["Property", "Value"], described: true },
  "TopK-TYPE": { label: "top-k", columns: ["Item", "Count"] },
  "TDIS-TYPE": { label: "t-digest", columns: ["Quantile", "Value"], described: true },
  trietype0: { label: "suggestions", columns: ["Suggestion"] },
};

export const typeLabel = (type: string) => KEY_TYPES[type]?.label ?? type;
