import { useSuspenseInfiniteQuery } from "@tanstack/react-query";
import { SearchXIcon } from "lucide-react";
import { useEffect, useRef } from "react";
import { Link, useSearchParams } from "react-router";
import { fetchAction } from "../api/client";
import { ON_DEMAND, queryClient } from "../api/queries";
import { shardName } from "../clusters/shardNames";
import { displayBytes } from "../text/bytes";
import { formatBytes, formatDuration, plural } from "../text/format";
import { Badge } from "../ui/Badge";
import { Boundary } from "../ui/Boundary";
import { Empty } from "../ui/Empty";
import { LoadMore } from "../ui/LoadMore";
import { excerptOf } from "./binary";
import { useDatabase } from "./database";
import { AddElementDialog, ElementActions } from "./elementDialogs";
import { DeleteKeyDialog, ExpiryDialog, type KeyListener, RenameKeyDialog } from "./keyDialogs";
import { KeyHistory } from "./KeyHistory";
import { JSON_TYPE, KEY_TYPES, SERIES_TYPE, typeLabel } from "./keyTypes";
import { JsonDocument, LongValue } from "./LongValue";
import { keyPath, unlessMissing } from "./requests";
import { SeriesChart } from "./SeriesChart";
import type { KeyAddress } from "./types";
import { ValueDetails } from "./ValueDetails";
import { ValueTable } from "./ValueText";

interface Props {
  clusterName: string;
  /** A binary string. */
  name: string;
  onChange: KeyListener;
}

export function KeyDetails({ clusterName, name, onChange }: Props) {
  const address = { ClusterName: clusterName, Database: useDatabase(), Key: btoa(name) };
  const showsHistory = useSearchParams()[0].has("history");
  const path = keyPath(clusterName, address.Key, address.Database);
  const heading = useRef<HTMLHeadingElement>(null);
  // On a narrow screen, this card is below the list.
  useEffect(() => {
    heading.current?.scrollIntoView({ block: "nearest" });
  }, []);
  return (
    <section className="card stack key-details" aria-label="Key">
      <h2 ref={heading}>
        <code>{displayBytes(excerptOf(name)) || "(empty name)"}</code>
      </h2>
      <nav className="tabs" aria-label="Key">
        <Link to={path} className={showsHistory ? "" : "active"} aria-current={!showsHistory}>
          Value
        </Link>
        <Link
          to={`${path}&history`}
          className={showsHistory ? "active" : ""}
          aria-current={showsHistory}
        >
          History
        </Link>
      </nav>
      <Boundary key={String(showsHistory)}>
        {showsHistory ? (
          <KeyHistory address={address} onRestored={(type) => onChange(name, type)} />
        ) : (
          <CurrentValue address={address} onChange={onChange} />
        )}
      </Boundary>
    </section>
  );
}

function CurrentValue({ address, onChange }: { address: KeyAddress; onChange: KeyListener }) {
  const query = useSuspenseInfiniteQuery({
    queryKey: ["ReadKey", address],
    queryFn: ({ pageParam }) =>
      unlessMissing(fetchAction("ReadKey", { ...address, NextToken: pageParam })),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (page) => page?.NextToken,
    ...ON_DEMAND,
  });
  const key = query.data.pages.at(-1);
  if (!key)
    return (
      <Empty icon={SearchXIcon} title={`This key does not exist in database ${address.Database}`}>
        If it was deleted or has expired, its history can bring it back.
      </Empty>
    );
  const { columns, inputs, unit = columns ? "element" : "byte" } = KEY_TYPES[key.Type] ?? {};
  const subject = { address, type: key.Type };
  return (
    <>
      <div className="row">
        <Badge tone="busy">{typeLabel(key.Type)}</Badge>
        {key.Length > 0 && <Badge>{plural(key.Length, unit)}</Badge>}
        <Badge>{formatBytes(key.MemoryBytes)} in memory</Badge>
        <Badge>
          {key.TtlMillis < 0 ? "no expiry" : `expires in ${formatDuration(key.TtlMillis / 1000)}`}
        </Badge>
        <Badge>{shardName(key.Shard)}</Badge>
      </div>
      <div className="row">
        {columns && inputs && <AddElementDialog {...subject} />}
        <button type="button" onClick={() => void queryClient.invalidateQueries()}>
          Reload
        </button>
        <ExpiryDialog {...subject} ttlMillis={key.TtlMillis} />
        <RenameKeyDialog {...subject} onChange={onChange} />
        <DeleteKeyDialog {...subject} onChange={onChange} />
      </div>
      {key.Type === "string" && <LongValue {...subject} />}
      {key.Type === JSON_TYPE && <JsonDocument address={address} />}
      {key.Type === SERIES_TYPE && (
        <Boundary>
          <SeriesChart address={address} />
        </Boundary>
      )}
      <ValueDetails details={key.Details} />
      {key.Note && <small>{key.Note}</small>}
      {columns && (
        <>
          <ValueTable
            columns={columns}
            rows={query.data.pages.flatMap((page) => page?.Rows ?? [])}
            actions={inputs && ((row) => <ElementActions {...subject} row={row} />)}
          />
          <LoadMore query={query} />
        </>
      )}
    </>
  );
}
