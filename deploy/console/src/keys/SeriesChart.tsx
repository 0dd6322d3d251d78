import { useSuspenseQuery } from "@tanstack/react-query";
import { ChartLineIcon } from "lucide-react";
import { useMemo, useState, useTransition } from "react";
import { fetchAction } from "../api/client";
import { ON_DEMAND } from "../api/queries";
import { LinePlot } from "../metrics/LinePlot";
import type { PlotLine } from "../metrics/plot";
import { formatDuration, formatTime } from "../text/format";
import { Empty } from "../ui/Empty";
import { unlessMissing } from "./requests";
import type { KeyAddress, SeriesPlot } from "./types";

/** The year 10000. Greater timestamps have another unit than milliseconds. */
const MAX_DATE_MILLIS = 253_402_300_800_000;
/** The greatest double that is a timestamp. */
const MAX_MILLIS = 2 ** 63 - 1024;

const SAMPLE_LINES: PlotLine[] = [{ label: "Value", style: "main" }];
const BUCKET_LINES: PlotLine[] = [
  { label: "Average", style: "main" },
  { label: "Minimum", style: "second" },
  { label: "Maximum", style: "third" },
];

const decimal = new Intl.NumberFormat("en", {
  maximumSignificantDigits: 6,
  maximumFractionDigits: 2,
  roundingPriority: "morePrecision",
});

function format(value: number) {
  const size = Math.abs(value);
  return size >= 1e15 || (size > 0 && size < 1e-5) ? value.toExponential(5) : decimal.format(value);
}

const formatMoment = (millis: number) =>
  millis < MAX_DATE_MILLIS ? formatTime(millis / 1000) : String(millis);

const timestamp = (millis: number) => Math.max(0, Math.min(MAX_MILLIS, Math.round(millis)));

/** Plots a time series. The server aggregates a range that has too many samples. */
export function SeriesChart({ address }: { address: KeyAddress }) {
  const [range, setRange] = useState<{ FromMillis: number; ToMillis: number }>();
  const [loading, startLoading] = useTransition();
  const input = { ...address, ...range };
  const { data } = useSuspenseQuery({
    queryKey: ["PlotSeries", input],
    queryFn: () => unlessMissing(fetchAction("PlotSeries", input)),
    ...ON_DEMAND,
  });
  if (!data) return <Empty title="This series no longer exists" />;

  const show = (next: typeof range) => startLoading(() => setRange(next));
  const zoom = (from: number, to: number) =>
    show({ FromMillis: timestamp(from), ToMillis: timestamp(to) });
  const { FromMillis, ToMillis, StepMillis, Points } = data;
  const plotted = Points.some((point) => point.Value !== undefined);
  const step = StepMillis < 1000 ? `${StepMillis} ms` : formatDuration(StepMillis / 1000);
  return (
    <>
      {plotted ? (
        <Lines plot={data} onZoom={zoom} />
      ) : (
        <Empty icon={ChartLineIcon} title={Points.length > 0 ? "Only NaN" : "No samples"}>
          {range && "The series may have others outside this range."}
        </Empty>
      )}
      <div className="spread">
        <small role="status">
          {plotted && `${formatMoment(FromMillis)} to ${formatMoment(ToMillis)}. `}
          {plotted &&
            `Each point is ${StepMillis ? `a bucket of about ${step}` : "a sample"}. Drag to zoom in.`}
          {data.HasEarlier && !range && " The series is too large to be plotted at once."}
        </small>
        <div className="row">
          {data.HasEarlier && (
            <button
              type="button"
              aria-disabled={loading}
              onClick={() => zoom(2 * FromMillis - ToMillis - 1, FromMillis - 1)}
            >
              Earlier
            </button>
          )}
          {range && (
            <button type="button" aria-disabled={loading} onClick={() => show(undefined)}>
              Reset
            </button>
          )}
        </div>
      </div>
    </>
  );
}

function Lines({ plot, onZoom }: { plot: SeriesPlot; onZoom: (from: number, to: number) => void }) {
  const undated = plot.ToMillis >= MAX_DATE_MILLIS;
  const unit = undated ? 1 : 1000;
  const lines = plot.StepMillis ? BUCKET_LINES : SAMPLE_LINES;
  const spec = useMemo(() => ({ title: "Samples", format, lines, undated }), [lines, undated]);
  const data = useMemo(() => {
    const { FromMillis, ToMillis, Points } = plot;
    // The axis needs a width that doubles can resolve, also for a single sample.
    const margin = Math.max(1, ToMillis * 1e-14, (ToMillis - FromMillis) / 100);
    const [from, to] = [(FromMillis - margin) / unit, (ToMillis + margin) / unit];
    return {
      frame: { from, to, incidents: [], events: [] },
      times: Points.map((point) => point.TimeMillis / unit),
      columns: (["Value", "Min", "Max"] as const)
        .slice(0, lines.length)
        .map((member) => Points.map((point) => point[member] ?? null)),
    };
  }, [plot, unit, lines]);
  return (
    <LinePlot
      spec={spec}
      {...data}
      latest={data.times.length - 1}
      annotate={(index) => <strong>{formatMoment(plot.Points[index]?.TimeMillis ?? 0)}</strong>}
      onZoom={(from, to) => onZoom(from * unit, to * unit)}
    />
  );
}
