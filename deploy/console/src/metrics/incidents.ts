import type { MetricName, Timeline } from "../api/types";
import { formatDuration, plural } from "../text/format";

/** Consecutive steps with an outage, or with missing samples. */
export interface Incident {
  tone: "bad" | "warning" | "neutral";
  from: number;
  to: number;
  text: string;
}

/** A sample is stored up to this long after the start of its interval. */
const SAMPLE_DELAY_SECONDS = 15;

export const timeOf = (timeline: Timeline, index: number) =>
  timeline.StartTime + index * timeline.StepSeconds;

/** The worst kind comes last, so that it is drawn on top. */
export function findIncidents(timeline: Timeline, now: number): Incident[] {
  return [
    ...gaps(timeline, now),
    ...outages(timeline, "nodes-down", "warning", (count) => `${upTo(count, "node")} down`),
    ...outages(
      timeline,
      "shards-down",
      "bad",
      (count) => `${upTo(count, "shard")} without a primary`,
    ),
  ];
}

/** The count is the highest of the incident, and need not have lasted as long. */
const upTo = (count: number, noun: string) => `${count > 1 ? "Up to " : ""}${plural(count, noun)}`;

function outages(
  timeline: Timeline,
  metric: MetricName,
  tone: Incident["tone"],
  describe: (count: number) => string,
) {
  const { Mean = [], Peak = [] } = timeline.Metrics[metric] ?? {};
  const seconds = timeline.SampledSeconds.map(
    (sampled, index) => (sampled * (Mean[index] ?? 0)) / (Peak[index] || 1),
  );
  return runs(seconds).map(({ first, end, total }) => ({
    tone,
    from: timeOf(timeline, first),
    to: timeOf(timeline, end),
    text: `${describe(Math.max(...Peak.slice(first, end).map(Number)))} for about ${formatDuration(Math.round(total))}`,
  }));
}

/** What precedes the first sample is no gap. */
function gaps(timeline: Timeline, now: number) {
  const start = timeline.SampledSeconds.findIndex((sampled) => sampled > 0);
  const missing = timeline.SampledSeconds.map((sampled, index) => {
    const elapsed = now - SAMPLE_DELAY_SECONDS - timeOf(timeline, index);
    const seconds = Math.min(timeline.StepSeconds, elapsed) - sampled;
    return start >= 0 && index > start && seconds >= 5 ? seconds : 0;
  });
  return runs(missing).map(({ first, end, total }) => ({
    tone: "neutral" as const,
    from: timeOf(timeline, first),
    to: timeOf(timeline, end),
    text: `No samples for about ${formatDuration(total)}`,
  }));
}

/** Returns the ranges of positive values, with their sums. */
function runs(values: number[]) {
  const found: { first: number; end: number; total: number }[] = [];
  values.forEach((value, index) => {
    if (value <= 0) return;
    const last = found.at(-1);
    if (last?.end === index) Object.assign(last, { end: index + 1, total: last.total + value });
    else found.push({ first: index, end: index + 1, total: value });
  });
  return found;
}
