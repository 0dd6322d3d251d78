// The forms, with a cluster of their own that they create as a first user does.
import assert from "node:assert/strict";
import { copySnippet, MARKUP, PASSWORD, run } from "./data.mjs";

export const cluster = null;

const field = (ui, label) => ui.page.getByLabel(label, { exact: true });
const names = async (ui, kind) => (await ui.api(`Describe${kind}`))[kind].map(({ Name }) => Name);

/** Waits for the message that a screen reader gives with the invalid field. */
async function seeError(ui, label, message) {
  const invalid = field(ui, label).and(ui.page.locator("[aria-invalid=true]"));
  await ui.see(
    message,
    ui.page.locator(`[id="${await invalid.getAttribute("aria-describedby")}"]`),
  );
}

async function chooseSize(ui) {
  const summary = ui.page.getByRole("group", { name: "Summary" });
  await ui.open("/create");
  await ui.fill({ Shards: "2" });
  await ui.see("4 data nodes and 2 small log voters", summary);
  await ui.see(/^752 MiB$/, summary);
  await ui.see(/^2 GiB of .* in all/, summary);
  await ui.fill({ Shards: "30", "Replicas per shard": "2" });
  const largest = field(ui, "Node type").getByRole("option").last();
  assert.match(await largest.textContent(), /does not fit/);
  assert.notEqual(await largest.getAttribute("disabled"), null);
  await ui.fill({ Shards: "31" });
  await seeError(ui, "Shards", "at most 90 nodes");
  await ui.fill({ Shards: "1", "Replicas per shard": "0" });
  await ui.see("A lost disk loses", summary);
}

async function createFirstCluster(ui) {
  const before = [await names(ui, "Users"), await names(ui, "ACLs")];
  await ui.capture("create-first");
  await ui.fill({ Name: "first--one", Password: "short" });
  await ui.button("Create cluster").click();
  await seeError(ui, "Name", "single hyphens");
  await seeError(ui, "Password", "16 to 128");
  await field(ui, "Name").and(ui.page.locator(":focus")).waitFor();
  await ui.fill({ "User name": "Default" });
  await seeError(ui, "User name", "taken");
  await ui.capture("create-errors");

  await ui.button("Generate").click();
  await ui.button("Copy password").click();
  await ui.see("Copied");
  const generated = await ui.page.evaluate(() => navigator.clipboard.readText());
  assert.match(generated, /^[0-9a-f]{32}$/);
  assert.equal(await field(ui, "Password").inputValue(), generated);

  await ui.fill({ Name: "first", "User name": "web", Password: PASSWORD });
  await ui.page.getByText("More settings").click();
  await ui.fill({ "Maintenance window": "sunday" });
  await ui.page.getByText("More settings").click();
  await ui.button("Create cluster").click();
  await seeError(ui, "Maintenance window", "Maintenance window must have the form");
  assert.deepEqual([await names(ui, "Users"), await names(ui, "ACLs")], before);

  await ui.fill({ "Maintenance window": "" });
  await ui.button("Create cluster").click();
  await ui.page.getByRole("heading", { name: "first" }).waitFor();
  await ui.awaitStatus();
  const command = await copySnippet(ui, "first", "redis-cli");
  assert.match(run("sh", ["-c", `${command} client list`]), /user=web/);
  assert.match(run("sh", ["-c", `${command} acl deluser engram_admin`]), /^(ERR|NOPERM)/);
  await ui.open("/clusters/first/settings");
  await ui.button("Copy ARN").click();
  assert.match(await ui.page.evaluate(() => navigator.clipboard.readText()), /^arn:.*\/first$/);
}

async function viewNewCluster(ui) {
  await ui.openCluster("first");
  const verdict = ui.page.getByRole("region", { name: "Verdict" });
  await ui.see("shard-1 would stop if one zone failed", verdict);
  await verdict.getByText("further finding").click();
  // In the daily window, the first snapshot is taken at once.
  const backup = verdict.getByRole("definition").nth(1).filter({ hasText: "ago" });
  await verdict
    .getByText(/^shard-1 is due for a first snapshot .* 03:00-04:00 UTC/)
    .or(backup)
    .first()
    .waitFor();
  await ui.see("Last full check", verdict);
  assert.equal(await ui.page.locator("main .bad").count(), 0);
  const [{ ClusterEndpoint }] = (await ui.api("DescribeClusters", { ClusterName: "first" }))
    .Clusters;
  assert.match(
    await copySnippet(ui, "first", "redis-cli"),
    new RegExp(`-p ${ClusterEndpoint.Port} `),
  );
  await ui.capture("overview-new");
}

async function createLoginKey(ui) {
  await ui.open("/users");
  await ui.submitDialog("Create user", { Name: "worker", Authentication: "iam" });
  await ui.open("/credentials");
  await ui.button("Create access key").click();
  await ui.dialog.getByRole("radio", { name: /^Login/ }).check();
  await ui.fill({ first: true }, ui.dialog);
  await ui.button("Create access key", ui.dialog).click();
  await ui.see("at least one cluster and one user");
  await ui.fill({ worker: true }, ui.dialog);
  await ui.capture("dialog-login-key");
  await ui.button("Create access key", ui.dialog).click();
  await ui.see("Copy the secret now");
  await ui.api("CreateUser", {
    UserName: "batch",
    AccessString: "on ~* +@read",
    AuthenticationMode: { Type: "iam" },
  });
  await ui.submitDialog("Edit", { batch: true }, ui.row("As worker to first"));
  await ui.see("As batch, worker to first");
  await ui.capture("credentials-login");
  await ui.api("DeleteCluster", { ClusterName: "first" });
}

async function tuneParameters(ui) {
  await ui.open("/parameters");
  await ui.submitDialog("Create parameter group", { Name: "cache", Family: "memorydb_redis7" });
  await ui.page.getByRole("link", { name: "cache" }).click();
  const policy = ui.row("maxmemory-policy");
  await ui.submitDialog("Edit", { Value: "allkeys-lfu" }, policy);
  await ui.see("changed", policy);
  await ui.see(/^noeviction$/, policy);
  await ui.see("activedefrag", ui.page.getByRole("region", { name: "Without effect" }));
  await ui.capture("parameters-all");

  await ui.button("Edit", ui.row("maxmemory-samples")).click();
  await ui.fill({ Value: "65" }, ui.dialog);
  await ui.button("Save").click();
  await seeError(ui, "Value", "64");
  await ui.button("Cancel").click();

  await ui.fill({ "Only changed parameters (1)": true });
  assert.equal(await ui.page.locator("tbody tr").count(), 1);
  await ui.submitDialog("Reset", {}, policy);
  await ui.see("No parameters match");
}

async function filterActivity(ui) {
  // More than a page of newer entries hides the ones to find.
  for (let count = 0; count < 101; count++)
    await ui.api("UpdateUser", { UserName: "batch", AccessString: `on ~job:${count} +@read` });
  await ui.open("/events");
  await ui.button("Load more").waitFor();
  assert.equal(await ui.row("allkeys-lfu").count(), 0);
  await ui.fill({ Search: "ALLKEYS", Source: "parameter-group" });
  await ui.see("maxmemory-policy set from 'noeviction' to 'allkeys-lfu'");
  await ui.capture("events-filtered");
  await ui.fill({ Search: MARKUP.split("\n")[0] });
  await ui.see("No such events");

  await ui.open("/audit");
  await ui.button("Load more").waitFor();
  await ui.fill({ Search: "first", Outcome: "failed", From: "2020-01-01" });
  await ui.see("InvalidParameterValueException", ui.row("CreateCluster"));
  assert.equal(await ui.page.locator("tbody tr").count(), 1);
  await ui.capture("audit-filtered");
  await ui.fill({ To: "2020-01-01" });
  await ui.see("No entries match");
  await ui.fill({ To: "2019-12-31" });
  await seeError(ui, "To", "before the first day");
}

export const steps = [
  chooseSize,
  createFirstCluster,
  viewNewCluster,
  createLoginKey,
  tuneParameters,
  filterActivity,
];
