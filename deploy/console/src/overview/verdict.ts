import { toServerTime } from "../api/client";
import { useAction } from "../api/queries";
import type { Cluster, Outcome, Problem } from "../api/types";
import type { Tone } from "../ui/Badge";

export const TONES: Record<Outcome, Tone> = {
  skipped: "neutral",
  unknown: "neutral",
  pass: "good",
  warn: "warning",
  fail: "bad",
};

const SAFE: Problem = {
  Status: "pass",
  Label: "safe",
  Headline: "Your data is safe",
  Cause: "Every check of engram doctor has passed.",
  NextStep: "",
};

const unknown = (cause: string): Problem => ({
  Status: "unknown",
  Label: "unknown",
  Headline: "The state of your data is unknown",
  Cause: cause,
  NextStep: "Check your connection, and that engram serve is running.",
});

/** The control plane judges. A verdict that could not be refreshed no longer counts. */
export function useVerdict(cluster: Cluster) {
  const { data, dataUpdatedAt, error } = useAction("DescribeClusterVerdict", {
    ClusterName: cluster.Name,
  });
  const [main = SAFE, ...others] = error ? [unknown(error.message)] : data.Problems;
  const toneOf = (check: string) => TONES[(error ? undefined : data.Checks[check]) ?? "unknown"];
  const age =
    !error && data.CheckedTime ? toServerTime(dataUpdatedAt) - data.CheckedTime : undefined;
  return { main, others, toneOf, age };
}
