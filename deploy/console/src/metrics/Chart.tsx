import { useEffect, useEffectEvent, useMemo, useRef, useState } from "react";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { formatTime } from "../text/format";
import { Card } from "../ui/Card";
import type { ChartSpec } from "./charts";
import { timeOf } from "./incidents";
import { PLOT_HEIGHT, lineColor, plotOptions } from "./plot";
import type { History } from "./useHistory";

interface Props {
  spec: ChartSpec;
  history: History;
  ofNode: boolean;
  onZoom: (from: number, to: number) => void;
}

const SAMPLE_SECONDS = 5;

export function Chart({ spec, history, ofNode, onZoom }: Props) {
  const { timeline } = history;
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(null);
  const [hovered, setHovered] = useState<number>();
  const columns = useMemo(
    () =>
      spec.lines.map((line) =>
        line.style === "peak" && timeline.StepSeconds === SAMPLE_SECONDS
          ? undefined
          : line.values(timeline),
      ),
    [spec, timeline],
  );
  const currentHistory = useEffectEvent(() => history);
  const zoom = useEffectEvent(onZoom);
  useEffect(() => {
    const element = container.current;
    if (!element) return;
    const options = plotOptions(spec, {
      history: () => currentHistory(),
      onHover: setHovered,
      onZoom: (from, to) => zoom(from, to),
    });
    const chart = new uPlot(options, [[], ...spec.lines.map(() => [])], element);
    plot.current = chart;
    const observer = new ResizeObserver(() =>
      chart.setSize({ width: element.clientWidth, height: PLOT_HEIGHT }),
    );
    observer.observe(element);
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    scheme.onchange = () => chart.redraw(false);
    return () => {
      scheme.onchange = null;
      observer.disconnect();
      chart.destroy();
    };
  }, [spec]);
  useEffect(() => {
    const times = history.timeline.SampledSeconds.map((_, index) =>
      timeOf(history.timeline, index + 0.5),
    );
    plot.current?.setData([
      times,
      ...columns.map((values) => values ?? times.map(() => null)).reverse(),
    ]);
  }, [history, columns]);
  const shown = hovered ?? lastSampled(timeline.SampledSeconds);
  return (
    <Card title={spec.title} description={(ofNode && spec.ofNode) || spec.description}>
      <div className="chart">
        <div ref={container} role="img" aria-label={`${spec.title} over time`} />
        {hovered !== undefined && <Annotation history={history} index={hovered} />}
      </div>
      <dl className="legend">
        {spec.lines.map((line, index) => {
          const values = columns[index];
          const value = values?.[shown] ?? null;
          return (
            values && (
              <div key={line.label} data-line={line.style}>
                <dt>
                  <span className="swatch" style={{ color: lineColor(line) }} />
                  {line.label}
                </dt>
                <dd>{value === null ? "none" : spec.format(value)}</dd>
              </div>
            )
          );
        })}
      </dl>
    </Card>
  );
}

const lastSampled = (seconds: number[]) => seconds.map((each) => each > 0).lastIndexOf(true);

/** Names the time under the pointer, and the marks near it. */
function Annotation({ history, index }: { history: History; index: number }) {
  const time = timeOf(history.timeline, index);
  const reach = Math.max(history.timeline.StepSeconds, (history.to - history.from) / 100);
  const texts = [
    ...history.incidents
      .filter(({ from, to }) => from - reach <= time && time < to + reach)
      .map(({ text }) => text),
    ...history.events
      .filter((event) => Math.abs(event.Date - time) <= reach)
      .map((event) => event.Message)
      .slice(0, 3),
  ];
  return (
    <div className="annotation">
      <strong>{formatTime(time)}</strong>
      {texts.map((text, position) => (
        <div key={position}>{text}</div>
      ))}
    </div>
  );
}
