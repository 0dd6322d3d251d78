import type uPlot from "uplot";
import type { History } from "./useHistory";

export interface PlotLine {
  label: string;
  style: "main" | "second" | "third" | "peak" | "limit";
}

export interface PlotSpec {
  title: string;
  format: (value: number) => string;
  lines: PlotLine[];
  /** The y axis reaches from 0 to at least this value. Without it, the axis fits the data. */
  top?: number;
  /** The possible distances between grid lines. */
  steps?: number[];
  /** Whether the x axis has plain numbers instead of seconds since 1970. */
  undated?: boolean;
}

/** The range of the x axis, and the marks on it. */
export type Frame = Pick<History, "from" | "to" | "incidents" | "events">;

export const PLOT_HEIGHT = 160;

const DAY = 86_400;
const MILLISECONDS = { minute: "2-digit", second: "2-digit", fractionalSecondDigits: 3 } as const;
const TONE_COLORS = { bad: "--bad", warning: "--warning", neutral: "--muted" };

const LINE_STYLES: Record<PlotLine["style"], { color: string; width: number; dash?: number[] }> = {
  main: { color: "--accent", width: 1.75 },
  second: { color: "--line-second", width: 1.5 },
  third: { color: "--line-third", width: 1.25 },
  peak: { color: "--line-peak", width: 1 },
  limit: { color: "--muted", width: 1.25, dash: [6, 4] },
};

const color = (name: string) => getComputedStyle(document.body).getPropertyValue(name);

export const lineColor = (line: PlotLine) => `var(${LINE_STYLES[line.style].color})`;

interface Callbacks {
  frame: () => Frame;
  onHover: (index: number | undefined) => void;
  onZoom: (from: number, to: number) => void;
}

/** The plot's data has the lines in reverse, so that the first is drawn on top. */
export function plotOptions(spec: PlotSpec, { frame, onHover, onZoom }: Callbacks): uPlot.Options {
  const { top, undated } = spec;
  const axis = { stroke: () => color("--muted"), ticks: { show: false } };
  return {
    width: 300,
    height: PLOT_HEIGHT,
    padding: [8, 16, 0, 0],
    legend: { show: false },
    cursor: {
      y: false,
      points: { show: false },
      drag: { x: true, setScale: false, dist: 8 },
      sync: {
        key: "metrics",
        filters: { pub: (type) => !["mousedown", "mouseup"].includes(type) },
      },
    },
    scales: {
      x: { time: !undated, range: () => [frame().from, frame().to] },
      y: top ? { range: (_plot, _low, high) => [0, high > top ? high * 1.1 : top] } : {},
    },
    axes: [
      {
        ...axis,
        grid: { show: false },
        size: 24,
        space: undated ? 160 : 80,
        values: (_plot, ticks, _axis, _space, step) =>
          ticks.map((tick) => (undated ? String(tick) : formatTick(tick, step))),
      },
      {
        ...axis,
        grid: { stroke: () => color("--border"), width: 1 },
        size: (_plot, labels: string[] | null) =>
          Math.max(68, ...(top ? [] : (labels ?? [])).map((label) => 20 + 7 * label.length)),
        incrs: spec.steps,
        values: (_plot, ticks) => ticks.map(spec.format),
      },
    ],
    series: [{}, ...spec.lines.map(series).reverse()],
    hooks: {
      drawAxes: [(plot) => drawMarks(plot, frame())],
      setCursor: [({ cursor }) => onHover(cursor.idx ?? undefined)],
      setSelect: [
        (plot) => {
          const { left, width } = plot.select;
          plot.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
          if (width > 0) onZoom(plot.posToVal(left, "x"), plot.posToVal(left + width, "x"));
        },
      ],
    },
  };
}

function series(line: PlotLine): uPlot.Series {
  const { color: name, width, dash } = LINE_STYLES[line.style];
  const stroke = () => color(name);
  return {
    stroke,
    width,
    dash,
    points: { show: false, size: 4, fill: stroke, filter: isolatedPoints },
  };
}

/** A value between two gaps has no line. */
function isolatedPoints(plot: uPlot, seriesIndex: number) {
  const values = Array.from(plot.data[seriesIndex] ?? []);
  const has = (index: number) => typeof values[index] === "number";
  return values.flatMap((_, index) =>
    has(index) && !has(index - 1) && !has(index + 1) ? [index] : [],
  );
}

function formatTick(seconds: number, step: number) {
  const date = new Date(seconds * 1000);
  if (step < 1) return date.toLocaleTimeString(undefined, MILLISECONDS);
  if (step > 90 * DAY)
    return date.toLocaleDateString(undefined, { year: "numeric", month: "short" });
  const midnight = date.getHours() === 0 && date.getMinutes() === 0 && date.getSeconds() === 0;
  return step >= DAY || midnight
    ? date.toLocaleDateString(undefined, { month: "short", day: "numeric" })
    : date.toLocaleTimeString(undefined, {
        hourCycle: "h23",
        timeStyle: step < 60 ? "medium" : "short",
      });
}

/** Shades the incidents, and marks each event with a line and a triangle. */
function drawMarks(plot: uPlot, { incidents, events }: Frame) {
  const { ctx, bbox } = plot;
  const x = (time: number) => plot.valToPos(time, "x", true);
  const pixel = devicePixelRatio;
  ctx.save();
  ctx.globalAlpha = 0.18;
  for (const { tone, from, to } of incidents) {
    ctx.fillStyle = color(TONE_COLORS[tone]);
    ctx.fillRect(x(from), bbox.top, Math.max(2 * pixel, x(to) - x(from)), bbox.height);
  }
  ctx.fillStyle = color("--muted");
  for (const left of new Set(events.map((event) => Math.round(x(event.Date))))) {
    ctx.globalAlpha = 0.3;
    ctx.fillRect(left, bbox.top, pixel, bbox.height);
    ctx.globalAlpha = 1;
    ctx.beginPath();
    ctx.moveTo(left - 3.5 * pixel, bbox.top - 6 * pixel);
    ctx.lineTo(left + 4.5 * pixel, bbox.top - 6 * pixel);
    ctx.lineTo(left + 0.5 * pixel, bbox.top);
    ctx.fill();
  }
  ctx.restore();
}
