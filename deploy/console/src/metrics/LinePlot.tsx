import { type ReactNode, useEffect, useEffectEvent, useRef, useState } from "react";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import type { Values } from "../api/types";
import { type Frame, PLOT_HEIGHT, type PlotSpec, lineColor, plotOptions } from "./plot";

interface Props {
  spec: PlotSpec;
  frame: Frame;
  times: number[];
  /** The values of each line. A line without them is hidden. */
  columns: (Values | undefined)[];
  /** The point that the legend shows unless the pointer is on another. */
  latest: number;
  annotate: (index: number) => ReactNode;
  onZoom: (from: number, to: number) => void;
}

/** Draws lines over time, with a legend. Dragging across it zooms. */
export function LinePlot({ spec, frame, times, columns, latest, annotate, onZoom }: Props) {
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(null);
  const [hovered, setHovered] = useState<number>();
  const currentFrame = useEffectEvent(() => frame);
  const zoom = useEffectEvent(onZoom);
  useEffect(() => {
    const element = container.current;
    if (!element) return;
    const options = plotOptions(spec, {
      frame: () => currentFrame(),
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
    plot.current?.setData([
      times,
      ...columns.map((values) => values ?? times.map(() => null)).reverse(),
    ]);
  }, [spec, frame, times, columns]);
  const shown = hovered ?? latest;
  return (
    <>
      <div className="chart">
        <div ref={container} role="img" aria-label={`${spec.title} over time`} />
        {hovered !== undefined && <div className="annotation">{annotate(hovered)}</div>}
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
    </>
  );
}
