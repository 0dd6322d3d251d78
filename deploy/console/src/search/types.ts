import type { Excerpt } from "../api/types";
import type { Reply } from "../commands/reply";

export interface Index {
  Name: Excerpt;
  KeyType: string;
  Prefixes: Excerpt[];
  Filter?: string;
  Fields: { Name: string; Path: string; Type: string; Options: string }[];
  Documents: number;
  MemoryBytes: number;
  State: string;
  /** Of the backfill, from 0 to 1. */
  Progress: number;
  Failures: number;
  LastFailure?: { Key: Excerpt; Message: string };
}

export interface Matches {
  Total: number;
  Rows: { Key?: Excerpt; Score?: string; Fields: Reply[][] }[];
  Partial: boolean;
  NextToken?: string;
}

declare module "../api/types" {
  interface Responses {
    DescribeIndexes: { Indexes: Index[] };
    QueryIndex: Matches;
    ExplainQuery: { Plan: string };
  }
}
