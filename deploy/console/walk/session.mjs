import assert from "node:assert/strict";
import { MARKUP } from "./data.mjs";

const { ACCESS_KEY_ID, SECRET_ACCESS_KEY } = process.env;

export async function signIn(ui, id = ACCESS_KEY_ID, secret = SECRET_ACCESS_KEY) {
  await ui.fill({ "Access key ID": id, "Secret access key": secret });
  await ui.button("Sign in").click();
  await ui.button("Sign out").waitFor();
}

async function switchKey(ui, id, secret) {
  await ui.button("Sign out").click();
  await signIn(ui, id, secret);
}

export async function signInWithKeyboard(ui) {
  const { keyboard } = ui.page;
  await ui.open("/");
  await ui.page.locator("input:focus").waitFor();
  await keyboard.insertText(ACCESS_KEY_ID);
  await keyboard.press("Tab");
  await keyboard.insertText(`${SECRET_ACCESS_KEY}x`);
  await keyboard.press("Enter");
  await ui.see("the secret is wrong");
  await ui.capture("sign-in");
  await keyboard.press("Backspace");
  await keyboard.press("Enter");
  await ui.see("No clusters yet");
  await ui.capture("clusters-empty");

  await keyboard.press("Tab");
  await keyboard.press("Enter");
  await ui.dialog.locator("input:focus").waitFor();
  await keyboard.press("Escape");
  await ui.dialog.waitFor({ state: "detached" });
  await ui.see("Adopt", ui.page.locator("button:focus"));
}

export async function loseConnection(ui) {
  await ui.open("/clusters/shop");
  await ui.page.reload();
  await ui.see("Shards and zones");
  await ui.page.context().setOffline(true);
  await ui.see("The state of your data is unknown");
  await ui.see("This page may be out of date");
  await ui.page.getByRole("link", { name: "Settings" }).click();
  await ui.see("This could not be loaded");
  await ui.capture("offline");
  await ui.page.context().setOffline(false);
  await ui.button("Try again").click();
  await ui.see("Maintenance window");
}

export async function useReadOnlyKey(ui) {
  await ui.open("/credentials");
  await ui.submitDialog("Create access key", { Description: MARKUP });
  const [id, secret] = (await ui.page.locator("pre").innerText()).match(/(?<= = ).*/g);
  await ui.capture("credentials");
  await switchKey(ui, id, secret);
  await ui.open("/clusters/shop/keys");
  await ui.see("Browsing data is for administrators");
  await ui.button("Delete cluster").press("Enter");
  await ui.see("read-only", ui.page.locator(".toaster"));
  assert.equal(await ui.dialog.count(), 0);
  await ui.capture("read-only");
  await switchKey(ui, ACCESS_KEY_ID, SECRET_ACCESS_KEY);
}
