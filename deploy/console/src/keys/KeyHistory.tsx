import { useSuspenseInfiniteQuery, useSuspenseQuery } from "@tanstack/react-query";
import { ArchiveIcon } from "lucide-react";
import { useState } from "react";
import { Link } from "react-router";
import { perform } from "../api/client";
import { clusterPath } from "../clusters/cluster";
import { Select } from "../forms/fields";
import { Form } from "../forms/Form";
import { displayBytes } from "../text/bytes";
import { formatNumber, formatTime, plural } from "../text/format";
import { Boundary } from "../ui/Boundary";
import { Dialog } from "../ui/Dialog";
import { Empty } from "../ui/Empty";
import { LoadMore } from "../ui/LoadMore";
import { Notice } from "../ui/Notice";
import { Table } from "../ui/Table";
import { Timestamp } from "../ui/Timestamp";
import { toast } from "../ui/Toaster";
import { KEY_TYPES, SERIES_TYPE } from "./keyTypes";
import { ONCE } from "./requests";
import type { KeyAddress, KeyHistoryPage, PastValue } from "./types";
import { ValueTable, ValueText } from "./ValueText";

const PERIODS: [string, string][] = [
  ["3600", "Last hour"],
  ["86400", "Last 24 hours"],
  ["", "Whole archive"],
];

interface Props {
  address: KeyAddress;
  onRestored: (type: string) => void;
}

export function KeyHistory({ address, onRestored }: Props) {
  const [seconds, setSeconds] = useState("3600");
  const [moment, setMoment] = useState<number>();
  const close = () => setMoment(undefined);
  return (
    <>
      <Select
        label="Period"
        options={PERIODS}
        value={seconds}
        onChange={(event) => setSeconds(event.target.value)}
      />
      <Boundary key={seconds}>
        <Changes address={address} seconds={Number(seconds) || undefined} onOpen={setMoment} />
      </Boundary>
      {moment !== undefined && (
        <Dialog title={`The key at ${formatTime(moment / 1000)}`} onClose={close}>
          <PastKey address={address} moment={moment} onClose={close} onRestored={onRestored} />
        </Dialog>
      )}
    </>
  );
}

interface ChangesProps {
  address: KeyAddress;
  seconds?: number;
  onOpen: (moment: number) => void;
}

function Changes({ address, seconds, onOpen }: ChangesProps) {
  const input = { ...address, Seconds: seconds };
  const query = useSuspenseInfiniteQuery({
    queryKey: ["DescribeKeyHistory", input],
    // Reading the archive can take as long as a change.
    queryFn: ({ pageParam }) =>
      perform<KeyHistoryPage>("DescribeKeyHistory", { ...input, NextToken: pageParam }),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: (page) => page.NextToken,
    ...ONCE,
  });
  const { FromMillis, ToMillis, FollowsGap, Current } = query.data.pages[0] ?? {};
  if (ToMillis === undefined)
    return (
      <Empty
        icon={ArchiveIcon}
        title="This cluster keeps no history"
        action={<Link to={`${clusterPath(address.ClusterName)}/settings`}>Open the settings</Link>}
      >
        History comes from the log archive. To switch it on, keep backups for at least one day
        (SnapshotRetentionLimit). It records the changes from then on.
      </Empty>
    );
  return (
    <>
      <small>
        From {FromMillis ? formatTime(FromMillis / 1000) : "the cluster’s creation"} to{" "}
        {formatTime(ToMillis / 1000)}, newest first.
        {FollowsGap && " The archive has a gap before that."}
      </small>
      {!Current && (
        <Notice tone="warning">Newer changes are missing: they could not be archived.</Notice>
      )}
      <Table
        rows={query.data.pages.flatMap((page) => page.Changes ?? [])}
        columns={{
          Change: (change) => (
            <>
              <code>
                {change.Words.map((word) => displayBytes(word) || '""')
                  .join(" ")
                  .replace(/^\S+/, (name) => name.toUpperCase())}
                {change.OmittedWords > 0 && ` … (${formatNumber(change.OmittedWords)} more)`}
              </code>
              <small>
                <Timestamp seconds={change.TimeMillis / 1000} /> · {change.Cause}
              </small>
            </>
          ),
        }}
        actions={(change) => (
          <>
            <button type="button" onClick={() => onOpen(change.TimeMillis - 1)}>
              Before
            </button>
            <button type="button" onClick={() => onOpen(change.TimeMillis)}>
              After
            </button>
          </>
        )}
        empty={<Empty title="No changes in this period" />}
      />
      <LoadMore query={query} />
    </>
  );
}

function PastKey(props: Props & { moment: number; onClose: () => void }) {
  const input = { ...props.address, TimeMillis: props.moment };
  const { data } = useSuspenseQuery({
    queryKey: ["ReadPastKey", input],
    queryFn: () => perform<PastValue>("ReadPastKey", input),
    ...ONCE,
  });
  const first = data.Rows[0];
  if (data.Type === "none") return <Empty title="The key did not exist then" />;
  const { columns, described } = KEY_TYPES[data.Type] ?? {};
  return (
    <Form
      submit="Restore this value"
      danger
      onSubmit={() => perform("RestoreKey", input)}
      onCancel={props.onClose}
      onDone={() => {
        toast("Restored the key");
        props.onRestored(data.Type);
      }}
    >
      {columns && !described ? (
        <div className="past-rows" tabIndex={0}>
          <ValueTable columns={columns.slice(0, first?.length)} rows={data.Rows} />
        </div>
      ) : (
        <div className="long-value">{first?.[0] && <ValueText value={first[0]} />}</div>
      )}
      <p className="muted">
        {data.Omitted > 0 && `${plural(data.Omitted, "further row")} not shown. `}
        Restoring replaces the key with this whole value. An expiry time that has passed is dropped.
        {data.Type === SERIES_TYPE &&
          " The series gets the rules that it had then, but their other keys stay as they are."}
      </p>
    </Form>
  );
}
