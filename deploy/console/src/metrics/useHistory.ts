import { useSuspenseQuery } from "@tanstack/react-query";
import { fetchAction, toServerTime } from "../api/client";
import type { Responses, Timeline } from "../api/types";
import { withShardNames } from "../clusters/shardNames";
import { type Incident, findIncidents, timeOf } from "./incidents";

/** The members of DescribeMetricHistory. Without an end, the range ends now. */
export interface Selection {
  ClusterName: string;
  ShardName?: string;
  NodeName?: string;
  EndTime?: number;
  Duration: number;
}

export interface History {
  timeline: Timeline;
  from: number;
  to: number;
  incidents: Incident[];
  /** The newest first. */
  events: Responses["DescribeEvents"]["Events"];
  hasOlderEvents: boolean;
}

const MAX_EVENTS = 500;

export function useHistory(selection: Selection) {
  return useSuspenseQuery({
    queryKey: ["history", selection],
    queryFn: async (): Promise<History> => {
      const { CreateTime, Timeline: timeline } = await fetchAction(
        "DescribeMetricHistory",
        selection,
      );
      const from = timeline.StartTime;
      const to = timeOf(timeline, timeline.SampledSeconds.length);
      // An earlier cluster may have had the same name.
      const events = await fetchEvents(
        selection.ClusterName,
        Math.min(to, Math.max(from, CreateTime)),
        to,
      );
      return {
        timeline,
        from,
        to,
        incidents: findIncidents(timeline, toServerTime(Date.now())),
        ...events,
      };
    },
    refetchInterval: selection.Duration <= 60 && !selection.EndTime ? 5000 : 30_000,
  }).data;
}

async function fetchEvents(SourceName: string, StartTime: number, EndTime: number) {
  const events: History["events"] = [];
  let NextToken: string | undefined;
  do {
    const input = { SourceName, SourceType: "cluster", StartTime, EndTime, NextToken };
    const page = await fetchAction("DescribeEvents", input);
    events.push(...page.Events.map((each) => ({ ...each, Message: withShardNames(each.Message) })));
    NextToken = page.NextToken;
  } while (NextToken && events.length < MAX_EVENTS);
  return { events, hasOlderEvents: NextToken !== undefined };
}
