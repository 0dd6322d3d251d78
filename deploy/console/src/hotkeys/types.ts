import type { Excerpt } from "../api/types";

export interface RankedKey {
  Name: Excerpt;
  Database: number;
  /** Whether the key browser can show it. */
  Openable: boolean;
  Shard: string;
  Amount: number;
}

export interface Tracking {
  Active: boolean;
  /** 0 if no node has a run. */
  StartMillis: number;
  DurationMillis: number;
  CpuMicros: number;
  NetBytes: number;
  ByCpu: RankedKey[];
  ByNet: RankedKey[];
  Slots: { Slot: number; Shard: string; CpuMicros: number; NetBytes: number }[];
  Untracked: string[];
  Unreachable: string[];
}

export interface Sizes {
  Keys: { Key: RankedKey; Type: string }[];
  Slots: { Slot: number; Shard: string; Bytes: number; Keys: number }[];
  Failures: { Shard: string; Reason: string }[];
}

declare module "../api/types" {
  interface Responses {
    DescribeHotKeys: Tracking;
  }
}
