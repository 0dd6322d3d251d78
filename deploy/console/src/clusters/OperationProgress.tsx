import { ArrowRightIcon, CheckIcon, LoaderCircleIcon } from "lucide-react";
import type { Cluster } from "../api/types";
import { Timestamp } from "../ui/Timestamp";
import { withShardNames } from "./shardNames";

export function OperationProgress({ operation }: { operation: NonNullable<Cluster["Operation"]> }) {
  return (
    <div className="notice busy" role="status">
      <LoaderCircleIcon className="spin" />
      <div>
        <div className="spread">
          <strong>{withShardNames(operation.Description)}</strong>
          <small>
            Started <Timestamp seconds={operation.StartTime} />
          </small>
        </div>
        <progress
          aria-label={withShardNames(operation.Description)}
          max={100}
          value={operation.Percent || undefined}
        />
        <ol className="steps">
          {operation.CompletedSteps.map((step) => (
            <li key={step} className="muted">
              <CheckIcon aria-label="Done" role="img" /> {withShardNames(step)}
            </li>
          ))}
          {operation.Step && (
            <li aria-current="step">
              <ArrowRightIcon /> {withShardNames(operation.Step)}
            </li>
          )}
        </ol>
        {operation.WaitingFor && <small>Waiting: {withShardNames(operation.WaitingFor)}</small>}
      </div>
    </div>
  );
}
