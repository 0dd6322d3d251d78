import { displayBytes } from "../text/bytes";
import { Facts } from "../ui/Facts";
import type { KeyPage } from "./types";
import { ValueTable } from "./ValueText";

const RULE_COLUMNS = ["Compacted into", "Bucket (ms)", "Aggregator", "Alignment (ms)"];

/** Shows what describes a value as a whole, such as the retention and labels of a series. */
export function ValueDetails({ details }: { details: KeyPage["Details"] }) {
  const { Properties = [], Labels = [], Rules = [] } = details;
  const facts = Properties.map(
    ([name, value]) => [displayBytes(name), displayBytes(value)] as const,
  );
  return (
    <>
      {facts.length > 0 && <Facts items={Object.fromEntries(facts)} />}
      <ValueTable columns={["Label", "Value"]} rows={Labels} />
      <ValueTable columns={RULE_COLUMNS} rows={Rules} />
    </>
  );
}
