import { withShardNames } from "../clusters/shardNames";
import { type Session, currentSession, storeSession } from "./session";
import type { Responses } from "./types";

export class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

interface Transfer {
  signal: AbortSignal;
  onProgress: (fraction: number) => void;
}

const TIMEOUT_MS = { query: 15_000, signOn: 60_000, change: 120_000, upload: 0 };

let clockOffsetMs = 0;

/** Converts a time of the browser to epoch seconds of the control plane. */
export const toServerTime = (localMs: number) => (localMs + clockOffsetMs) / 1000;

/** Uses XMLHttpRequest because fetch does not report upload progress. */
function post<T>(path: string, body: string | File, timeoutMs: number, transfer?: Transfer) {
  return new Promise<T>((resolve, reject) => {
    const token = currentSession()?.Token;
    const request = new XMLHttpRequest();
    request.open("POST", `/console/${path}`);
    request.setRequestHeader(
      "Content-Type",
      body instanceof File ? "application/octet-stream" : "application/json",
    );
    request.setRequestHeader("X-Engram-Token", token ?? "none");
    request.responseType = "json";
    request.timeout = timeoutMs;
    request.upload.onprogress = (event) => transfer?.onProgress(event.loaded / (event.total || 1));
    transfer?.signal.addEventListener("abort", () => request.abort());
    request.onloadend = () => {
      const date = request.getResponseHeader("Date");
      if (date && !transfer) clockOffsetMs = Date.parse(date) - Date.now();
      if (request.status === 401 && token && token === currentSession()?.Token)
        storeSession(undefined);
      if (request.status === 200) resolve(request.response as T);
      else reject(failure(request));
    };
    request.send(body);
  });
}

function failure({ status, response }: XMLHttpRequest) {
  const fallback = status
    ? `The request failed with status ${status}.`
    : "The control plane does not answer. Clusters do not need it to serve clients.";
  const message = (response as { message?: string } | null)?.message;
  return new ApiError(status, withShardNames(message ?? fallback));
}

export const fetchAction = <A extends keyof Responses>(action: A, input: object) =>
  post<Responses[A]>(`api/${action}`, JSON.stringify(input), TIMEOUT_MS.query);

/** Runs an action that changes something. */
export const perform = <T>(action: string, input: object) =>
  post<T>(`api/${action}`, JSON.stringify(input), TIMEOUT_MS.change);

export const uploadRdb = (file: File, transfer: Transfer) =>
  post<{ Arn: string }>("uploads", file, TIMEOUT_MS.upload, transfer);

/** Sends a request of single sign-on, which needs no session. */
export const postJson = <T>(path: string, input: object) =>
  post<T>(path, JSON.stringify(input), TIMEOUT_MS.signOn);

export async function signIn(key: object) {
  storeSession(await post<Session>("login", JSON.stringify(key), TIMEOUT_MS.query));
}

export async function signOut() {
  // The cookie is useless without the token, so signing out also works offline.
  await Promise.allSettled([post("logout", "{}", TIMEOUT_MS.query)]);
  storeSession(undefined);
}
