import assert from "node:assert/strict";
import { appendFileSync } from "node:fs";
import { connect, MARKUP } from "./data.mjs";
import { freezePrimary, restartServe } from "./faults.mjs";

export const cluster = { NumReplicasPerShard: 1, SingleNode: false };

// A replica does not serve during its election either.
const NODES_DOWN = /\d nodes? down for about/;

const region = (ui, name) => ui.page.getByRole("region", { name, exact: true });

/** Runs a load until each chart's legend shows its pattern. One sample covers only 5 seconds. */
export async function loadUntil(ui, load, patterns) {
  const pending = new Map(Object.entries(patterns));
  for (let round = 0; pending.size > 0; round++) {
    assert(round < 60, `no value in ${[...pending.keys()]}`);
    load();
    await ui.page.waitForTimeout(1000);
    for (const [chart, pattern] of pending) {
      const values = await region(ui, chart).getByRole("definition").allInnerTexts();
      if (pattern.test(values[0] ?? "")) pending.delete(chart);
    }
  }
}

async function watchMetrics(ui) {
  const python = await connect(ui, "shop");
  await ui.open("/clusters/shop/metrics?minutes=10");
  await loadUntil(
    ui,
    () => python("for _ in range(50): client.set('{a}hit', 1); client.mget('{a}hit', '{a}miss')"),
    {
      "Hit ratio": /^50%$/,
      ...Object.fromEntries(
        ["Throughput", "Command latency", "Commit latency", "Memory", "CPU", "Disk"].map(
          (chart) => [chart, /[1-9]/],
        ),
      ),
    },
  );
  await ui.open("/clusters");
  await ui.see(/of [\d.]+ MiB/, ui.row("shop"));
  await ui.see(/^[\d,]{3,}$/, ui.row("shop").locator("[data-heading=Keys]"));
  await ui.capture("clusters");
}

async function readTheCauseOfAnOutage(ui) {
  await ui.openCluster("shop");
  const verdict = region(ui, "Verdict");
  await ui.see("one machine", verdict);
  // A node that is killed at once may be back before the page shows it.
  const { node, resume } = await freezePrimary(ui, "shop");
  await ui.see("not every node serves", verdict);
  await ui.see(`Node ${node.Name} is not serving`, verdict);
  await ui.see("open the node and read its log", verdict);
  await ui.capture("outage");
  appendFileSync(
    `${process.env.SERVE_DIRECTORY}/clusters/shop/${node.MemberName}/engram.log`,
    `${MARKUP}\n`,
  );
  await ui.page.getByRole("link", { name: node.Name }).click();
  await ui.see("Data node, offline");
  await ui.see(MARKUP.split("\n")[0], region(ui, "Recent log"));
  await ui.capture("node");
  resume();
  process.kill(node.ProcessId, "SIGKILL");
  await ui.see(/^(Replica|Primary)$/, region(ui, node.Name));
}

async function findTheOutageAfterARestart(ui) {
  await restartServe(ui);
  await ui.open("/clusters/shop/metrics?minutes=10");
  const history = region(ui, "Outages and events");
  await ui.see(NODES_DOWN, history);
  await ui.see(/^Node shop-0001-00\d is unavailable/, history);
  await ui.capture("metrics");
  await ui.fill({ "Time range": "Last 7 days" });
  await ui.see("Each point covers 30 minutes");
  await ui.see(NODES_DOWN, history);
  await ui.fill({ Show: "shop-0001-001" });
  await ui.see("Open on this node");
  await ui.openCluster("shop");
  await ui.awaitStatus();
}

export const steps = [watchMetrics, readTheCauseOfAnOutage, findTheOutageAfterARestart];
