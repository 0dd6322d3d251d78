import { useSuspenseQuery } from "@tanstack/react-query";
import { useMemo, useState, useTransition } from "react";
import { fetchAction } from "../api/client";
import { ON_DEMAND } from "../api/queries";
import { Checkbox, Input } from "../forms/fields";
import { formatBytes, formatNumber } from "../text/format";
import { Boundary } from "../ui/Boundary";
import { Empty } from "../ui/Empty";
import { characterStart, excerptOf, isComplete } from "./binary";
import { ChangeDialog } from "./ChangeDialog";
import { JSON_TYPE } from "./keyTypes";
import { unlessMissing } from "./requests";
import type { KeyAddress } from "./types";
import { indented, ValueText } from "./ValueText";

/** The server sends three more, to complete the last character. */
const PART_BYTES = 256 << 10;

interface Props {
  address: KeyAddress;
  type: string;
  /** The field of a hash or the index of a list, in Base64. */
  field?: string;
  /** A JSONPath. */
  path?: string;
}

/** Shows one value, a part at a time if it is long. */
export function LongValue({ address, type, field, path }: Props) {
  const [part, setPart] = useState(0);
  const [raw, setRaw] = useState(false);
  const [loading, startLoading] = useTransition();
  const input = { ...address, Field: field, Path: path, Offset: part * PART_BYTES };
  const { data } = useSuspenseQuery({
    queryKey: ["ReadValue", input],
    queryFn: () => unlessMissing(fetchAction("ReadValue", input)),
    ...ON_DEMAND,
  });
  const view = useMemo(() => {
    if (!data) return undefined;
    if (part === 0 && isComplete(data)) return { value: data, json: !!indented(data), whole: true };
    const bytes = atob(data.Base64);
    const start = part === 0 ? 0 : characterStart(bytes, 0);
    return { value: excerptOf(bytes.slice(start, characterStart(bytes, PART_BYTES))) };
  }, [data, part]);
  if (!data || !view) return <Empty title="This value no longer exists" />;

  const last = Math.max(0, Math.ceil(data.Length / PART_BYTES) - 1);
  const turn = (label: string, to: number) => (
    <button
      type="button"
      aria-disabled={loading || to === part}
      onClick={() => startLoading(() => setPart(to))}
    >
      {label}
    </button>
  );
  return (
    <>
      <div className="long-value">
        <ValueText key={part} value={view.value} raw={raw || !view.whole} />
      </div>
      {view.whole ? (
        <div className="spread">
          {!path && <ChangeDialog address={address} type={type} field={field} value={data} />}
          {view.json && (
            <Checkbox label="Format JSON" checked={!raw} onChange={() => setRaw(!raw)} />
          )}
        </div>
      ) : (
        <div className="spread">
          <small role="status">
            Part {formatNumber(part + 1)} of {formatNumber(last + 1)} of {formatBytes(data.Length)}.
            Values above {formatBytes(PART_BYTES)} cannot be edited here.
          </small>
          <div className="row">
            {turn("First", 0)}
            {turn("Previous", Math.max(0, part - 1))}
            {turn("Next", Math.min(last, part + 1))}
            {turn("Last", last)}
          </div>
        </div>
      )}
    </>
  );
}

export function JsonDocument({ address }: { address: KeyAddress }) {
  const [text, setText] = useState("");
  const [path, setPath] = useState("");
  return (
    <>
      <form
        className="inline-fields"
        onSubmit={(event) => {
          event.preventDefault();
          setPath(text.trim());
        }}
      >
        <Input
          label="JSONPath"
          placeholder="$.items[0]"
          value={text}
          onChange={(event) => setText(event.target.value)}
        />
        <button>Show</button>
      </form>
      <Boundary key={path}>
        <LongValue address={address} type={JSON_TYPE} path={path || undefined} />
      </Boundary>
    </>
  );
}
