import { formatTime } from "../text/format";
import { Card } from "../ui/Card";
import { Timestamp } from "../ui/Timestamp";
import { timeOf } from "./incidents";
import type { History } from "./useHistory";

/** Shows the outages and events that the charts mark, as a strip and as text. */
export function AvailabilityCard({ history }: { history: History }) {
  const { timeline, from, to, incidents, events } = history;
  const sampled = timeline.SampledSeconds.map((seconds) => seconds > 0);
  const watched = {
    tone: "good",
    from: timeOf(timeline, sampled.indexOf(true)),
    to: timeOf(timeline, sampled.lastIndexOf(true) + 1),
  };
  const percent = (seconds: number) => `${(100 * seconds) / (to - from)}%`;
  const entries = [
    ...incidents.map(({ tone, from: time, text }) => ({ tone, time, text })),
    ...events.map((event) => ({ tone: undefined, time: event.Date, text: event.Message })),
  ].sort((a, b) => b.time - a.time);
  return (
    <Card title="Outages and events" description={`${formatTime(from)} to ${formatTime(to)}`}>
      <div className="availability" aria-hidden>
        {sampled.includes(true) &&
          [watched, ...incidents].map((span) => (
            <div
              key={`${span.tone} ${span.from}`}
              className={span.tone}
              style={{ left: percent(span.from - from), width: percent(span.to - span.from) }}
            />
          ))}
      </div>
      {!sampled.includes(true) && <p className="muted">There are no samples in this range.</p>}
      {entries.length > 0 ? (
        <ol className="incidents" aria-label="Outages and events, the newest first" tabIndex={0}>
          {entries.map(({ tone, time, text }, index) => (
            <li key={index}>
              <Timestamp seconds={time} />
              <span>
                <span className={tone ? `dot ${tone}` : "event-mark"} />
                {text}
              </span>
            </li>
          ))}
          {history.hasOlderEvents && <li>Older events are not shown. Choose a shorter range.</li>}
        </ol>
      ) : (
        sampled.includes(true) && <p className="muted">No outage or event in this range.</p>
      )}
    </Card>
  );
}
