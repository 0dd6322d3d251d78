// Single sign-on, through a reverse proxy. The provider is away during all other steps.
import assert from "node:assert/strict";
import { SSO_ISSUER, SSO_PUBLIC_URL, startProvider, startProxy } from "./provider.mjs";
import { signIn } from "./session.mjs";

export const cluster = null;

/** Signs in at the provider, and returns the address to which that sends the browser. */
async function signOn(ui, Account) {
  await ui.page.context().clearCookies({ name: /^_session/ });
  await ui.button("Use single sign-on").click();
  await ui.fill({ Account });
  const [callback] = await Promise.all([
    ui.page.waitForRequest(/\/console\/sso\?/),
    ui.button("Continue").click(),
  ]);
  return callback.url();
}

async function expectRefusal(ui, text, view) {
  await ui.see(text, ui.page.getByRole("alert"));
  await ui.capture(view);
  await ui.page.getByRole("button", { name: /^Back to/ }).click();
}

async function administer(ui) {
  await ui.page.goto(`${SSO_PUBLIC_URL}/#/users`);
  await ui.button("Use single sign-on").waitFor();
  await ui.capture("sso-sign-in");
  const callback = await signOn(ui, "admin");
  await ui.see("sso:admin@example.com");
  assert.equal(ui.page.url(), `${SSO_PUBLIC_URL}/#/users`);
  await ui.submitDialog("Create ACL", { Name: "by-a-person" });
  await ui.page.goto(callback);
  await expectRefusal(ui, "has been used already", "sso-replayed");
  await ui.page.goto(callback.replace("state=", "state=x"));
  await expectRefusal(ui, "was not started in this tab", "sso-wrong-state");
  await ui.button("Sign out").click();
}

async function beRefused(ui) {
  await signOn(ui, "guest");
  await expectRefusal(ui, "None of your groups", "sso-no-group");
  await signOn(ui, "nobody");
  await expectRefusal(ui, "access_denied: no such account", "sso-denied");
}

/** Starts at the control plane's own address, which is not the public one. */
async function readOnly(ui) {
  // Ports share their cookies, so signing out at the proxy has ended this session too.
  await ui.open("/audit");
  await signOn(ui, "reader");
  await ui.see("Your access is read-only");
}

async function readAuditLog(ui) {
  await ui.page.reload();
  await ui.see("sso:admin@example.com", ui.row("CreateACL").filter({ hasText: "by-a-person" }));
  for (const outcome of ["ReplayedCode", "WrongState", "NoMatchingGroup", "ProviderRefused"])
    await ui.see(outcome, ui.row("SingleSignOn"));
  await ui.capture("sso-audit");
}

async function useSingleSignOn(ui) {
  ui.otherOrigins = [SSO_ISSUER, SSO_PUBLIC_URL];
  const stopProxy = await startProxy(ui.url);
  let stopProvider = await startProvider();
  try {
    await administer(ui);
    await stopProvider();
    stopProvider = await startProvider();
    await beRefused(ui);
    await readOnly(ui);
    await stopProvider();
    await readAuditLog(ui);
    await ui.button("Sign out").click();
    // The control plane trusts the provider's last answer for two seconds.
    await ui.page.waitForTimeout(2000);
    await ui.button("Use single sign-on").click();
    await expectRefusal(ui, "The identity provider is unavailable", "sso-unavailable");
    await ui.open("/");
    await signIn(ui);
    await ui.api("DeleteACL", { ACLName: "by-a-person" });
  } finally {
    await Promise.all([stopProvider(), stopProxy()]);
    ui.otherOrigins = [];
  }
}

export const steps = [useSingleSignOn];
