// The browser's part of single sign-on. One page starts it, and receives the provider's answer.
import { postJson } from "./client";
import { type Session, storeSession } from "./session";

interface Pending {
  ticket: string;
  /** The console's page that was asked for. */
  route: string;
}

/** In sessionStorage, so that only the tab that started a sign-in can finish it. */
const STORAGE_KEY = "engram.sign-on";

export const isSignOnPage = () => location.pathname.startsWith("/console/sso");

/** Takes the code out of the address bar and the history. */
const showRoute = (route: string) => history.replaceState(null, "", `/${route}`);

/** Resolves with a session, or leaves for the provider and never resolves. */
export function continueSignOn() {
  const answer = new URLSearchParams(location.search);
  return ["code", "state", "error"].some((name) => answer.has(name)) ? finish(answer) : start();
}

async function start() {
  const route = location.hash;
  showRoute(route);
  const { Url, Ticket } = await postJson<{ Url: string; Ticket: string }>("sso/start", {});
  sessionStorage.setItem(STORAGE_KEY, JSON.stringify({ ticket: Ticket, route } satisfies Pending));
  location.replace(Url);
  return new Promise<void>(() => undefined);
}

async function finish(answer: URLSearchParams) {
  const pending = JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? "{}") as Partial<Pending>;
  showRoute(pending.route ?? "");
  const session = await postJson<Session>("sso/finish", {
    Ticket: pending.ticket,
    State: answer.get("state"),
    Code: answer.get("code"),
    Error: [answer.get("error"), answer.get("error_description")].filter(Boolean).join(": "),
  });
  sessionStorage.removeItem(STORAGE_KEY);
  storeSession(session);
}
