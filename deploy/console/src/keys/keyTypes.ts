export const JSON_TYPE = "ReJSON-RL";

interface KeyType {
  label: string;
  /** The headings of its rows. A type without them has a single value. */
  columns?: string[];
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
  [JSON_TYPE]: { label: "JSON", inputs: { Value: "Document" } },
  "MBbloom--": { label: "Bloom filter", columns: ["Property", "Value"] },
  trietype0: { label: "suggestions", columns: ["Best suggestions"] },
};

export const typeLabel = (type: string) => KEY_TYPES[type]?.label ?? type;
