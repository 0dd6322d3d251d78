import assert from "node:assert/strict";
import { OPERATION_TIMEOUT_MS } from "./browser.mjs";
import {
  assertCustomers,
  connect,
  copySnippet,
  customersRdb,
  MARKUP,
  run,
  writeCustomers,
} from "./data.mjs";
import { loadUntil } from "./outage.mjs";

const confirmation = (name) => ({ [`Type ${name} to confirm`]: name });

async function createSingleNode(ui, Name, status) {
  await ui.page.getByRole("radio", { name: "Existing ACL" }).check();
  await ui.fill({ Name, Shards: "1", "Replicas per shard": "0", ACL: "shop-users" });
  await ui.button("Create cluster").click();
  await ui.page.getByRole("heading", { name: Name }).waitFor();
  await ui.awaitStatus(status);
}

async function deleteCluster(ui, name) {
  await ui.openCluster(name);
  await ui.submitDialog("Delete cluster", confirmation(name));
  await ui.page.getByRole("heading", { name: "Clusters" }).waitFor();
  await ui.page
    .getByRole("link", { name })
    .waitFor({ state: "detached", timeout: OPERATION_TIMEOUT_MS });
}

async function upload(ui, buffer) {
  await ui.open("/snapshots");
  await ui.button("Upload RDB").click();
  await ui.page
    .getByLabel("RDB files")
    .setInputFiles({ name: "../<b>dump.rdb", mimeType: "application/octet-stream", buffer });
  await ui.see("Uploaded 1 file");
}

export async function createCluster(ui) {
  await ui.open("/clusters");
  await ui.button("Create cluster").click();
  await ui.page.getByRole("radio", { name: "Existing ACL" }).check();
  await ui.page.getByText("More settings").click();
  await ui.button("Add tag").click();
  await ui.fill({
    Name: "shop",
    Description: MARKUP,
    Shards: "2",
    ACL: "shop-users",
    "sg-local": true,
    "Retention in days": "7",
    "Backup key": "vault",
    "Parameter group": "tuned",
    "Tag key": MARKUP,
    "Tag value": MARKUP,
  });
  await ui.capture("create");
  await ui.button("Create cluster").click();
  await ui.page.getByRole("progressbar").waitFor();
  await ui.capture("creating");
  await ui.awaitStatus();
}

export async function addCustomers(ui) {
  writeCustomers(await connect(ui, "shop"));
  const command = await copySnippet(ui, "shop", "redis-cli");
  assert.match(command, /--tls/);
  assert.equal(run("sh", ["-c", `${command} get customer:7`]), "name-7\n");
}

export async function failOver(ui) {
  await ui.open("/clusters/shop");
  const shard = ui.row(/^shard-1/);
  const replica = await shard.locator("[data-role=replica] .subject").innerText();
  await ui.submitDialog("Fail over", confirmation("shop"), shard);
  await ui.awaitStatus();
  await ui.see(replica, shard.locator("[data-role=primary]"));
}

export async function scaleOut(ui) {
  await ui.submitDialog("Scale", { Shards: "3", ...confirmation("shop") });
  await ui.page.getByRole("progressbar").waitFor();
  await ui.capture("scaling");
  await ui.awaitStatus();
  await ui.see(/Slots \d/, ui.row(/^shard-3/));
  assertCustomers(await connect(ui, "shop"));
}

export async function takeSnapshot(ui) {
  await ui.submitDialog("Take snapshot", { Name: "before-sale" });
  await ui.awaitStatus();
  await ui.open("/snapshots");
  await ui.see("available", ui.row("before-sale"));
  await ui.capture("snapshots");
}

export async function restoreToTime(ui) {
  const python = await connect(ui, "shop");
  python("client.set('price', 'before')");
  const moment = Math.ceil(Date.now() / 1000) * 1000;
  await ui.page.waitForFunction((time) => Date.now() > time, moment + 1000);
  python("client.set('price', 'after'); client.delete('customer:7')");
  await ui.open("/clusters/shop/backups");
  // The browser omits zero seconds from the field's value.
  await ui.fill({ "Time (UTC)": new Date(moment).toISOString().slice(0, 19).replace(/:00$/, "") });
  await ui.capture("backups");
  await ui.button("Restore to this time").click();
  await createSingleNode(ui, "earlier");
  const restored = await connect(ui, "earlier");
  assertCustomers(restored);
  assert.equal(restored("print(client.get('price'))"), "b'before'");
  await ui.see("redundancy is low");
  await ui.capture("overview-single-node");
}

export async function deleteAndRestore(ui) {
  await ui.openCluster("shop");
  await ui.button("Delete cluster").click();
  await ui.fill({ "Type shop to confirm": "sho" });
  assert(await ui.button("Delete cluster", ui.dialog).isDisabled());
  await ui.button("Cancel").click();
  await deleteCluster(ui, "shop");
  await ui.open("/snapshots");
  await ui.see("available", ui.row("shop-final"));
  await ui.button("Restore", ui.row("before-sale")).click();
  await createSingleNode(ui, "restored");
  assertCustomers(await connect(ui, "restored"));
  await ui.open("/clusters/restored/settings");
  await ui.see("vault");
  await ui.see("sg-local");
}

export async function uploadRdb(ui) {
  await upload(ui, customersRdb());
  await ui.capture("upload");
  await createSingleNode(ui, "imported");
  assertCustomers(await connect(ui, "imported"));
}

export async function switchTieringOn(ui) {
  await ui.openCluster("imported");
  await ui.submitDialog("Scale", {
    "Data tiering: keep rarely used values on flash": true,
    ...confirmation("imported"),
  });
  await ui.page.getByRole("progressbar").waitFor();
  await ui.awaitStatus();
  const python = await connect(ui, "imported");
  python("for i in range(3500): client.setrange(f'large:{i}', 100_000, 'x')");
  await ui.open("/clusters/imported/metrics?minutes=10");
  await loadUntil(
    ui,
    () =>
      python("import random\nfor i in random.sample(range(3500), 50): client.get(f'large:{i}')"),
    {
      Flash: /[1-9]/,
      "Items by tier": /[1-9]/,
      "Memory hit ratio": /%/,
      "Flash read latency": /[1-9]/,
    },
  );
  await ui.capture("metrics-tiered");
}

export async function uploadBadRdb(ui) {
  await upload(ui, customersRdb().subarray(0, 1000));
  await createSingleNode(ui, "broken", "restore failed");
  await ui.see(/truncated|ends/i, ui.page.getByRole("alert"));
  await ui.see(/truncated|ends/i, ui.row("RestoreFailed"));
  await ui.capture("restore-failed");
  await ui.open("/clusters");
  await ui.see("imported");
  await ui.capture("clusters");
  await deleteCluster(ui, "broken");
}
