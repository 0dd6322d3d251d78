import type { MetricName, Timeline, Values } from "../api/types";
import { formatBytes, formatMicros, formatNumber } from "../text/format";
import type { PlotLine, PlotSpec } from "./plot";

/** A peak is drawn only where a step has several samples. */
interface Line extends PlotLine {
  values: (timeline: Timeline) => Values;
}

export interface ChartSpec extends PlotSpec {
  description: string;
  /** Replaces the description for a single node. */
  ofNode?: string;
  lines: Line[];
  top: number;
}

const BYTES = {
  format: formatBytes,
  top: 1024,
  steps: Array.from({ length: 48 }, (_, power) => 2 ** power),
};
const COUNT = { format: formatNumber, top: 4 };
const MICROS = { format: formatMicros, top: 4 };
const PERCENT = { format: (value: number) => `${formatNumber(value)}%`, top: 100 };

const column =
  (part: "Mean" | "Peak") =>
  (metric: MetricName, factor = 1) =>
  (timeline: Timeline) =>
    timeline.SampledSeconds.map((_, index) => {
      const value = timeline.Metrics[metric]?.[part][index] ?? null;
      return value === null ? null : value * factor;
    });
const mean = column("Mean");
const peak = column("Peak");

/** Divides one rate by the sum of others. */
const ratio =
  (part: MetricName, whole: MetricName[], factor = 1) =>
  (timeline: Timeline) =>
    mean(
      part,
      factor,
    )(timeline).map((value, index) => {
      const total = whole.reduce(
        (sum, name) => sum + (timeline.Metrics[name]?.Mean[index] ?? 0),
        0,
      );
      return value === null || total === 0 ? null : value / total;
    });

const withPeak = (label: string, metric: MetricName, factor = 1): Line[] => [
  { label, values: mean(metric, factor), style: "main" },
  { label: "Peak", values: peak(metric, factor), style: "peak" },
];

/** Percentiles cannot be averaged, so a step shows its worst sample. */
const percentiles = (of: "command" | "commit"): Line[] => [
  { label: "p50", values: peak(`${of}-p50`), style: "main" },
  { label: "p99", values: peak(`${of}-p99`), style: "second" },
  { label: "p99.9", values: peak(`${of}-p999`), style: "third" },
];

const limit = (metric: MetricName): Line => ({
  label: "Limit",
  values: mean(metric),
  style: "limit",
});

export const CHARTS: ChartSpec[] = [
  {
    title: "Throughput",
    description: "Commands per second",
    ...COUNT,
    lines: withPeak("Commands", "commands"),
  },
  {
    title: "Memory",
    description: "Used on the primaries",
    ofNode: "Used by the data",
    ...BYTES,
    lines: [...withPeak("Used", "memory-bytes"), limit("memory-limit-bytes")],
  },
  {
    title: "Command latency",
    description: "Time to execute a command",
    ...MICROS,
    lines: percentiles("command"),
  },
  {
    title: "Commit latency",
    description: "Time to store a write on a quorum",
    ...MICROS,
    lines: [
      ...percentiles("commit"),
      { label: "Mean", values: ratio("commit-micros", ["commits"]), style: "limit" },
    ],
  },
  {
    title: "Keys",
    description: "On the primaries",
    ofNode: "On this node",
    ...COUNT,
    lines: withPeak("Keys", "keys"),
  },
  {
    title: "Connections",
    description: "Open on all nodes",
    ofNode: "Open on this node",
    ...COUNT,
    lines: withPeak("Open", "connections"),
  },
  {
    title: "CPU",
    description: "Of the busiest node; 100% is one core",
    ofNode: "100% is one core",
    ...PERCENT,
    lines: withPeak("CPU", "cpu-seconds", 100),
  },
  {
    title: "Replica lag",
    description: "Log records by which the slowest replica trails",
    ofNode: "Log records by which it trails its primary",
    ...COUNT,
    lines: withPeak("Records", "replica-lag-records"),
  },
  {
    title: "Hit ratio",
    description: "Reads that found their key",
    ...PERCENT,
    lines: [{ label: "Hits", values: ratio("hits", ["hits", "misses"], 100), style: "main" }],
  },
  {
    title: "Evictions",
    description: "Keys per second",
    ...COUNT,
    lines: [
      ...withPeak("Evicted", "evictions"),
      { label: "Expired", values: mean("expirations"), style: "second" },
    ],
  },
  {
    title: "Disk",
    description: "Log, newest snapshot and flash of the node with most",
    ofNode: "Log, newest snapshot and flash",
    ...BYTES,
    lines: withPeak("Used", "disk-bytes"),
  },
];

export const FLASH_CHARTS: ChartSpec[] = [
  {
    title: "Flash",
    description: "Used on the primaries",
    ofNode: "Used on this node",
    ...BYTES,
    lines: [...withPeak("Used", "flash-bytes"), limit("flash-limit-bytes")],
  },
  {
    title: "Items by tier",
    description: "Keys by the place of their value",
    ...COUNT,
    lines: [
      { label: "In memory", values: mean("memory-items"), style: "main" },
      { label: "On flash", values: mean("flash-items"), style: "second" },
    ],
  },
  {
    title: "Memory hit ratio",
    description: "Values that were read from memory, not from flash",
    ...PERCENT,
    lines: [
      {
        label: "Hits",
        values: ratio("memory-hits", ["memory-hits", "flash-hits"], 100),
        style: "main",
      },
    ],
  },
  {
    title: "Flash read latency",
    description: "Time to read one value",
    ...MICROS,
    lines: [{ label: "Mean", values: ratio("flash-read-micros", ["flash-reads"]), style: "main" }],
  },
];
