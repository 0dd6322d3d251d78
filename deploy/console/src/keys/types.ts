import type { Excerpt } from "../api/types";

export interface KeySummary {
  Name: Excerpt;
  /** Absent if the name is too long to be sent whole. */
  Type?: string;
}

export interface KeyPage {
  Shard: string;
  Type: string;
  Length: number;
  TtlMillis: number;
  MemoryBytes: number;
  Rows: Excerpt[][];
  NextToken?: string;
  Details: { Properties?: [Excerpt, Excerpt][]; Labels?: Excerpt[][]; Rules?: Excerpt[][] };
  /** Says which rows no page has. */
  Note?: string;
}

export interface SeriesPlot {
  FromMillis: number;
  ToMillis: number;
  /** 0 if the points are samples. */
  StepMillis: number;
  HasEarlier: boolean;
  /** NaN is no value. */
  Points: { TimeMillis: number; Value?: number; Min?: number; Max?: number }[];
}

/** Has no members if the cluster has no archive. */
export interface KeyHistoryPage {
  FromMillis?: number;
  ToMillis?: number;
  FollowsGap?: boolean;
  Current?: boolean;
  Changes?: { TimeMillis: number; Cause: string; Words: Excerpt[]; OmittedWords: number }[];
  NextToken?: string;
}

export interface PastValue {
  Type: string;
  Rows: Excerpt[][];
  Omitted: number;
}

/** The members by which every request names a key. */
export interface KeyAddress {
  ClusterName: string;
  Database: number;
  Key: string;
}

declare module "../api/types" {
  interface Responses {
    ScanKeys: {
      Keys: KeySummary[];
      Examined: number;
      Total?: number;
      Databases: Record<string, number>;
    };
    ReadKey: KeyPage;
    ReadValue: Excerpt;
    PlotSeries: SeriesPlot;
  }
}
