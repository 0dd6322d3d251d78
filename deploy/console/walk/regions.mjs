import assert from "node:assert/strict";
import { OPERATION_TIMEOUT_MS } from "./browser.mjs";
import { MARKUP } from "./data.mjs";
import { findNode, freeze } from "./faults.mjs";
import { signIn } from "./session.mjs";

export const cluster = null;

const TIMEOUT = { timeout: OPERATION_TIMEOUT_MS };
const OUT = "eu-west-1 → us-east-2";
const BACK = "us-east-2 → eu-west-1";

const awaitRow = (ui, row, text) => ui.row(row).getByText(text, { exact: true }).waitFor(TIMEOUT);

async function addRegions(ui) {
  await ui.open("/regions");
  await ui.see("No Multi-Region clusters yet");
  await ui.submitDialog("Create Multi-Region cluster", {
    Name: "world",
    Description: MARKUP,
    "Node type": "db.t4g.medium",
  });
  await ui.submitDialog("Scale", {
    "Node type": "db.t4g.small",
    "Type engram-world to confirm": "engram-world",
  });
  await ui.see("1 shard · db.t4g.small");
  await ui.submitDialog("Add region", {
    Region: "eu-west-1",
    "Cluster name": "world-eu",
    "Replicas per shard": "0",
    "Backup retention in days": "0",
    ACL: "open-access",
  });
  await awaitRow(ui, "world-eu", "available");

  // The second region starts from the settings of the first.
  await ui.button("Add region").click();
  await ui.fill({ Region: "us-east-2", "Cluster name": "world-us" }, ui.dialog);
  await ui.capture("regions-add");
  await ui.button("Add region", ui.dialog).click();
  await awaitRow(ui, "world-us", "available");
  for (const link of [OUT, BACK]) {
    await awaitRow(ui, link, "up");
    assert.match(await ui.row(link).innerText(), /[\d.]+ m?s\s+-?[\d.]+ m?s$/);
  }
  await ui.capture("regions");

  await ui.openCluster("world-eu");
  await ui.button("Scale").click();
  await ui.see("Scale engram-world to change this", ui.dialog);
  await ui.button("Cancel").click();
  await ui.open("/regions");
}

async function loseRegion(ui) {
  const resume = freeze(await findNode(ui, "world-us", "primary"));
  await awaitRow(ui, OUT, "unknown");
  await awaitRow(ui, BACK, "down");
  await ui.capture("regions-down");
  resume();
  for (const link of [OUT, BACK]) await awaitRow(ui, link, "up");
}

async function viewRegionsReadOnly(ui) {
  const { AccessKey } = await ui.api("CreateAccessKey", { Role: "read-only" });
  await ui.button("Sign out").click();
  await signIn(ui, AccessKey.AccessKeyId, AccessKey.SecretAccessKey);
  await ui.open("/regions");
  await awaitRow(ui, OUT, "up");
  for (const button of [ui.button("Add region"), ui.button("Remove", ui.row("world-us"))]) {
    assert.match(await button.getAttribute("title"), /read-only/);
    await button.press("Enter");
    assert.equal(await ui.dialog.count(), 0);
  }
  await assert.rejects(ui.api("DeleteCluster", { ClusterName: "world-us" }), /read-only/);
  await ui.button("Sign out").click();
  await signIn(ui);
  await ui.api("DeleteAccessKey", { AccessKeyId: AccessKey.AccessKeyId });
}

async function removeRegions(ui) {
  await ui.open("/regions");
  const remove = async (name, fields) => {
    await ui.submitDialog("Remove", { ...fields, [`Type ${name} to confirm`]: name }, ui.row(name));
    await ui.row(name).waitFor({ state: "detached", ...TIMEOUT });
  };
  await remove("world-us");
  await ui.row(BACK).waitFor({ state: "detached" });
  await remove("world-eu", { "Final snapshot": "" });
  await ui.submitDialog("Delete", { "Type engram-world to confirm": "engram-world" });
  await ui.see("No Multi-Region clusters yet");
}

export const steps = [addRegions, loseRegion, viewRegionsReadOnly, removeRegions];
