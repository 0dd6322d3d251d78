import { Link } from "react-router";
import { useCluster } from "../clusters/cluster";
import { shardName } from "../clusters/shardNames";
import { typeLabel } from "../keys/keyTypes";
import { keyPath } from "../keys/requests";
import { displayBytes } from "../text/bytes";
import { formatNumber } from "../text/format";
import type { RankedKey } from "./types";

export function KeyCell({ ranked, type }: { ranked: RankedKey; type?: string }) {
  const path = keyPath(useCluster().Name, ranked.Name.Base64, ranked.Database);
  const name = <code>{displayBytes(ranked.Name)}</code>;
  const details = [
    type && typeLabel(type),
    shardName(ranked.Shard),
    ranked.Database > 0 && `database ${ranked.Database}`,
  ];
  return (
    <>
      <div className="ranked-key">{ranked.Openable ? <Link to={path}>{name}</Link> : name}</div>
      <small>{details.filter(Boolean).join(" · ")}</small>
    </>
  );
}

interface AmountProps {
  value: number;
  /** The value of a full bar. */
  of: number;
  format: (value: number) => string;
  /** Whether `of` is the total, so that a percentage means something. */
  isShare?: boolean;
}

export function Amount({ value, of, format, isShare }: AmountProps) {
  const fraction = Math.min(1, value / Math.max(1, of));
  return (
    <div className="amount">
      <span>{format(value)}</span>
      {isShare && <small>{formatNumber(Math.round(fraction * 1000) / 10)}%</small>}
      <div className="amount-bar">
        <div style={{ width: `${fraction * 100}%` }} />
      </div>
    </div>
  );
}
