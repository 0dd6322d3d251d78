// A real OpenID Connect provider and a reverse proxy, on the loopback ports that ConsoleWalkIT has
// given to `engram serve`.
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, request as forward } from "node:http";
import { text } from "node:stream/consumers";
import { MARKUP } from "./data.mjs";

export const { SSO_ISSUER, SSO_PUBLIC_URL } = process.env;

const ACCOUNTS = {
  admin: { email: "admin@example.com", groups: ["staff", "db-admins"] },
  reader: { email: "a.reader.with.a.long.name@operations.example.com", groups: ["staff"] },
  guest: { email: MARKUP, groups: ["guests"] },
};

// The provider's own pages load fonts from another host.
const LOGIN_PAGE = `<!doctype html><title>Provider</title><form method="post">
  <label>Account <input name="account"></label> <button>Continue</button></form>`;

/** Listens at a URL's port, and returns the function that stops the server. */
async function listen(url, handler) {
  const server = createServer(handler).listen(new URL(url).port, "127.0.0.1");
  await once(server, "listening");
  return async () => {
    if (!server.listening) return;
    server.close().closeAllConnections();
    await once(server, "close");
  };
}

/** Each start has a new signing key, and knows no earlier session. */
export async function startProvider() {
  const { default: Provider } = await import("oidc-provider");
  const key = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;
  const provider = new Provider(SSO_ISSUER, {
    clients: [
      {
        client_id: "engram",
        client_secret: process.env.SSO_CLIENT_SECRET,
        redirect_uris: [`${SSO_PUBLIC_URL}/console/sso`],
      },
    ],
    jwks: { keys: [key.export({ format: "jwk" })] },
    cookies: { keys: [randomUUID()] },
    pkce: { required: () => true },
    claims: { openid: ["sub"], email: ["email"], groups: ["groups"] },
    features: { devInteractions: { enabled: false } },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...ACCOUNTS[sub] }) }),
    renderError: (context, error) => (context.body = error),
  });
  const serve = provider.callback();
  return listen(SSO_ISSUER, (request, response) =>
    request.url.startsWith("/interaction/")
      ? logIn(provider, request, response)
      : serve(request, response),
  );
}

async function logIn(provider, request, response) {
  if (request.method === "GET")
    return response.setHeader("Content-Type", "text/html").end(LOGIN_PAGE);
  const accountId = new URLSearchParams(await text(request)).get("account");
  if (!ACCOUNTS[accountId]) {
    const refusal = { error: "access_denied", error_description: "no such account" };
    return provider.interactionFinished(request, response, refusal);
  }
  const { params } = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({ accountId, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  const result = { login: { accountId }, consent: { grantId: await grant.save() } };
  return provider.interactionFinished(request, response, result);
}

/** Replaces the header Host, as nginx does by default. */
export function startProxy(target) {
  return listen(SSO_PUBLIC_URL, (request, response) => {
    const headers = { ...request.headers, host: new URL(target).host };
    const upstream = forward(target + request.url, { method: request.method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode, answer.headers)),
    );
    request.pipe(upstream).on("error", () => response.destroy());
  });
}
