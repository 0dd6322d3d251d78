import { OPERATION_TIMEOUT_MS } from "./browser.mjs";

const CONFIRMATION = { "Type elastic to confirm": "elastic" };

const card = (ui) => ui.page.getByRole("region", { name: "Autoscaling", exact: true });

async function setLimits(ui, button, shards) {
  const limits = { "Minimum shards": `${shards}`, "Maximum shards": `${shards}` };
  const delays = { "Add after (seconds)": "5", "Remove after (seconds)": "5" };
  await ui.submitDialog(button, { ...limits, ...delays, ...CONFIRMATION }, card(ui));
  await ui.page
    .getByText(new RegExp(`^${shards} shards? ×`))
    .waitFor({ timeout: OPERATION_TIMEOUT_MS });
  await ui.awaitStatus();
}

async function scaleByPolicy(ui) {
  await ui.api("CreateCluster", {
    ClusterName: "elastic",
    NodeType: "db.t4g.small",
    ACLName: "open-access",
    TLSEnabled: false,
    NumReplicasPerShard: 0,
    SingleNode: true,
  });
  await ui.openCluster("elastic");
  await ui.awaitStatus();
  await ui.open("/clusters/elastic/settings");
  await ui.button("Turn on", card(ui)).click();
  await ui.fill({ "Minimum shards": "9", "Maximum shards": "8", ...CONFIRMATION }, ui.dialog);
  await ui.button("Save", ui.dialog).click();
  await ui.see("the maximum number of shards must be from 9", ui.dialog);
  await ui.button("Cancel", ui.dialog).click();

  await setLimits(ui, "Turn on", 2);
  await ui.see("Scaling out from 1 to 2 shards", card(ui));
  await ui.capture("autoscaling");
  await setLimits(ui, "Edit policy", 1);
  await card(ui).getByRole("link", { name: "All events" }).click();
  await ui.see("Scaling in from 2 to 1 shard", ui.row("AutoscalingIn"));
  await ui.capture("autoscaling-events");

  await ui.open("/clusters/elastic/settings");
  await ui.submitDialog("Turn off", {}, card(ui));
  await ui.button("Turn on", card(ui)).waitFor();
  await ui.capture("autoscaling-off");
  await ui.api("DeleteCluster", { ClusterName: "elastic" });
}

export const cluster = null;

export const steps = [scaleByPolicy];
