import { SearchIcon } from "lucide-react";
import { useEffect, useMemo, useState } from "react";
import { usePages } from "../api/queries";
import { formatNumber, plural } from "../text/format";
import { Empty } from "../ui/Empty";
import { Notice } from "../ui/Notice";
import { OtherDatabases } from "./database";
import { KeyTree, type TreeActions } from "./KeyTree";
import { toPattern } from "./pattern";
import { ONCE } from "./requests";

export interface Search {
  id: number;
  database: number;
  text: string;
  type: string;
  /** The types of the keys that this page has created since, and undefined for deleted ones. */
  edits: Map<string, string | undefined>;
}

const PAGE_KEYS = 5000;

/** A search that finds little goes on by itself, for so many requests of about a second. */
const AUTOMATIC_PAGES = 30;
const ENOUGH_KEYS = 500;

interface Props extends TreeActions {
  clusterName: string;
  search: Search;
}

export function KeyList({ clusterName, search, onNarrow, ...actions }: Props) {
  const query = usePages(
    "ScanKeys",
    {
      ClusterName: clusterName,
      Database: search.database,
      PatternBase64: btoa(toPattern(search.text)),
      Type: search.type || undefined,
      MaxResults: PAGE_KEYS,
    },
    ONCE,
  );
  const { data, hasNextPage, isFetching, isError, fetchNextPage } = query;
  const keys = useMemo(() => {
    // SCAN can return a key more than once.
    const types = new Map(
      data.pages.flatMap((page) => page.Keys).map((key) => [atob(key.Name.Base64), key.Type]),
    );
    for (const [name, type] of search.edits) {
      if (type) types.set(name, type);
      else types.delete(name);
    }
    return Array.from(types, ([name, type]) => ({ name, type }));
  }, [data, search.edits]);

  const [goal, setGoal] = useState({ keys: ENOUGH_KEYS, pages: AUTOMATIC_PAGES });
  const pages = data.pages.length;
  const scanning = hasNextPage && !isError && keys.length < goal.keys && pages < goal.pages;
  useEffect(() => {
    if (scanning && !isFetching) void fetchNextPage();
  }, [scanning, isFetching, pages, fetchNextPage]);
  function scanMore() {
    setGoal({ keys: keys.length + ENOUGH_KEYS, pages: pages + AUTOMATIC_PAGES });
    void fetchNextPage({ cancelRefetch: false });
  }

  const filtered = !!(search.text.trim() || search.type);
  const others = <OtherDatabases keyCounts={data.pages[0]?.Databases ?? {}} />;
  if (keys.length === 0 && !hasNextPage)
    return (
      <>
        {others}
        <Empty
          icon={SearchIcon}
          title={
            filtered
              ? `No keys match in database ${search.database}`
              : `Database ${search.database} has no keys`
          }
        >
          {filtered && "Words match anywhere in a name. In a pattern, * stands for any text."}
        </Empty>
      </>
    );
  const total = data.pages[0]?.Total;
  const examined = data.pages.reduce((sum, page) => sum + page.Examined, 0);
  const share = total && filtered ? Math.min(99, Math.floor((100 * examined) / total)) : undefined;
  return (
    <>
      {others}
      <div className="spread">
        <small role="status">
          {plural(keys.length, "key")}
          {hasNextPage && " so far"}
          {total !== undefined && (filtered || hasNextPage) && ` · ${formatNumber(total)} in total`}
          {hasNextPage && share !== undefined && ` · about ${share}% searched`}
        </small>
        {hasNextPage && (
          <button
            type="button"
            onClick={scanning ? () => setGoal({ keys: 0, pages: 0 }) : scanMore}
          >
            {scanning ? "Stop" : "Scan more"}
          </button>
        )}
      </div>
      {query.error && <Notice tone="bad">{query.error.message}</Notice>}
      <KeyTree keys={keys} onNarrow={hasNextPage ? onNarrow : undefined} {...actions} />
    </>
  );
}
