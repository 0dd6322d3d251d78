export interface ListedKey {
  /** A binary string. */
  name: string;
  /** Absent if the name is incomplete. */
  type?: string;
}

export interface Folder {
  prefix: string;
  keys: ListedKey[];
}

const SEPARATOR = ":";
const order = new Intl.Collator("en", { numeric: true });

/** Returns the sorted content of one folder. A prefix that only one key has is no folder. */
export function contentOf({ prefix, keys }: Folder) {
  const groups = new Map<string, ListedKey[]>();
  const leaves: ListedKey[] = [];
  for (const key of keys) {
    const start = key.name.slice(0, key.name.indexOf(SEPARATOR, prefix.length) + 1);
    if (!start) leaves.push(key);
    else if (groups.has(start)) groups.get(start)?.push(key);
    else groups.set(start, [key]);
  }
  const folders: Folder[] = [];
  for (const group of groups.values()) {
    if (group.length > 1) folders.push({ prefix: commonPrefix(group), keys: group });
    else leaves.push(...group);
  }
  return [
    ...folders.sort((a, b) => order.compare(a.prefix, b.prefix)),
    ...leaves.sort((a, b) => order.compare(a.name, b.name)),
  ];
}

/** Joins a chain of folders that each hold only the next. */
function commonPrefix(keys: ListedKey[]) {
  const first = keys[0]?.name ?? "";
  let length = first.length;
  for (const { name } of keys) {
    let same = 0;
    while (same < length && name[same] === first[same]) same++;
    length = same;
  }
  return first.slice(0, first.lastIndexOf(SEPARATOR, length - 1) + 1);
}
