import { useMemo } from "react";
import { formatTime } from "../text/format";
import { Card } from "../ui/Card";
import type { ChartSpec } from "./charts";
import { timeOf } from "./incidents";
import { LinePlot } from "./LinePlot";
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
  const times = useMemo(
    () => timeline.SampledSeconds.map((_, index) => timeOf(timeline, index + 0.5)),
    [timeline],
  );
  const columns = useMemo(
    () =>
      spec.lines.map((line) =>
        line.style === "peak" && timeline.StepSeconds === SAMPLE_SECONDS
          ? undefined
          : line.values(timeline),
      ),
    [spec, timeline],
  );
  return (
    <Card title={spec.title} description={(ofNode && spec.ofNode) || spec.description}>
      <LinePlot
        spec={spec}
        frame={history}
        times={times}
        columns={columns}
        latest={lastSampled(timeline.SampledSeconds)}
        annotate={(index) => <Annotation history={history} index={index} />}
        onZoom={onZoom}
      />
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
    <>
      <strong>{formatTime(time)}</strong>
      {texts.map((text, position) => (
        <div key={position}>{text}</div>
      ))}
    </>
  );
}
