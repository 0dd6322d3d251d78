import assert from "node:assert/strict";
import { appendFileSync } from "node:fs";
import { connect, MARKUP } from "./data.mjs";
import { findNode, freeze, members, restartServe } from "./faults.mjs";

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

/** The control plane waits 1.5 s for a reply, and asks at least every 2 s. */
async function ignoreOneSlowReply(ui) {
  const node = await findNode(ui, "shop", "replica");
  const StartTime = Date.now() / 1000;
  for (let round = 0; round < 3; round++) {
    // Each pause begins shortly before an observation, so that the first reply times out.
    const observed = async () =>
      (await ui.api("DescribeClusterHealth", { ClusterName: "shop" })).ObservedTime;
    for (const last = await observed(); (await observed()) === last;)
      await ui.page.waitForTimeout(50);
    await ui.page.waitForTimeout(1700);
    const resume = freeze(node);
    await ui.page.waitForTimeout(2200);
    resume();
    const { Problems } = await ui.api("DescribeClusterVerdict", { ClusterName: "shop" });
    assert.doesNotMatch(JSON.stringify(Problems), /not serving/);
  }
  const { Events } = await ui.api("DescribeEvents", {
    SourceName: "shop",
    SourceType: "cluster",
    StartTime,
  });
  assert.doesNotMatch(JSON.stringify(Events), /NodeUnavailable/);
}

async function watchANodeRestart(ui) {
  await ui.openCluster("shop");
  const killed = await findNode(ui, "shop", "replica");
  process.kill(killed.ProcessId, "SIGKILL");
  let node;
  do {
    await ui.page.waitForTimeout(100);
    node = (await members(ui, "shop")).find((each) => each.Name === killed.Name);
  } while (!node.ProcessId || node.ProcessId === killed.ProcessId);
  assert(!node.Online, "the node was back before the control plane saw it start");
  // This makes the start last as long as that of a large node.
  const resume = freeze(node);
  const verdict = region(ui, "Verdict");
  await ui.see("a node is starting", verdict);
  await ui.see(`Node ${node.Name} is not serving: starting after a restart`, verdict);
  await ui.see("Data node, restarting");
  assert.equal(await ui.page.locator("main .bad").count(), 0);
  await ui.capture("restarting");
  await ui.page.getByRole("link", { name: node.Name }).click();
  await ui.see("This node is starting after a restart at");
  await ui.capture("node-restarting");
  resume();
  await ui.see(/^Replica$/, region(ui, node.Name));
  await ui.see("Last restart");
  await ui.open("/clusters/shop/events");
  await ui.see(`Node ${node.Name} was restarted`, ui.row("NodeRestarted"));
  await ui.capture("events-restart");
}

async function readTheCauseOfAnOutage(ui) {
  await ui.openCluster("shop");
  const verdict = region(ui, "Verdict");
  await ui.see("one machine", verdict);
  // A node that is killed at once may be back before the page shows it.
  const node = await findNode(ui, "shop", "primary");
  const resume = freeze(node);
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

export const steps = [
  watchMetrics,
  ignoreOneSlowReply,
  watchANodeRestart,
  readTheCauseOfAnOutage,
  findTheOutageAfterARestart,
];
