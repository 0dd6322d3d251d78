import type { Index } from "./types";

/** A vector is binary, or hundreds of numbers. */
export const readableFields = (index: Index) =>
  index.Fields.filter((field) => field.Type !== "VECTOR");

export const choosesFields = (options: string) => /(^|\s)(RETURN|NOCONTENT)(\s|$)/i.test(options);

/** A hit in a JSON index has only the whole document, unless the query asks for fields too. */
export function withIndexedFields(options: string, index: Index) {
  if (index.KeyType !== "JSON" || choosesFields(options)) return options;
  const names = ["$", ...readableFields(index).map((field) => field.Name)];
  const quoted = names.map((name) => `"${name.replace(/["\\]/g, "\\$&")}"`);
  return `RETURN ${names.length} ${quoted.join(" ")} ${options}`;
}
