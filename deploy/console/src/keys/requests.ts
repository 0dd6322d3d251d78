import { ApiError, perform } from "../api/client";
import { ON_DEMAND } from "../api/queries";
import { clusterPath } from "../clusters/cluster";
import type { KeyAddress } from "./types";

/** Options for data that is too costly to load again after each change. */
export const ONCE = { ...ON_DEMAND, staleTime: "static" } as const;

export const keyPath = (clusterName: string, base64: string, database = 0) =>
  `${clusterPath(clusterName)}/keys?${keyQuery(base64, database).toString()}`;

export const keyQuery = (base64: string, database: number) =>
  new URLSearchParams({ ...(database > 0 && { db: String(database) }), key: base64 });

export const editKey = (address: KeyAddress, Type: string, Operation: string, rest: object = {}) =>
  perform("EditKey", { ...address, Type, Operation, ...rest });

/** A key can expire or be deleted at any time, which is no failure. */
export const unlessMissing = <T>(request: Promise<T>) =>
  request.catch((error: unknown) => {
    if (error instanceof ApiError && error.status === 404) return null;
    throw error;
  });
