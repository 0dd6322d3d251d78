// A part is a file with the steps of one feature. It needs a session and the cluster "shop" with
// its customers, and leaves both as it found them, so it runs alone as well as in the whole walk.
import assert from "node:assert/strict";
import { connect, PASSWORD, writeCustomers } from "./data.mjs";
import { signIn } from "./session.mjs";

async function createShop(ui, members) {
  await ui.api("CreateUser", {
    UserName: "app",
    AccessString: "on ~* &* +@all",
    AuthenticationMode: { Type: "password", Passwords: [PASSWORD] },
  });
  await ui.api("CreateACL", { ACLName: "shop-users", UserNames: ["app"] });
  await ui.api("CreateCluster", {
    ClusterName: "shop",
    NodeType: "db.t4g.small",
    ACLName: "shop-users",
    NumReplicasPerShard: 0,
    SingleNode: !members.NumReplicasPerShard,
    ...members,
  });
  await ui.openCluster("shop");
  await ui.awaitStatus();
  writeCustomers(await connect(ui, "shop"));
}

async function load(selector) {
  const [file, step] = selector.split(":");
  const { cluster = {}, steps = [] } = await import(`./${file}.mjs`);
  const selected = steps.filter(({ name }) => !step || name === step);
  assert(selected.length > 0, `${selector} selects no step`);
  return { cluster, steps: selected };
}

/**
 * Returns the steps for selectors such as `file` or `file:step`. The first part's export `cluster`
 * may change the members of CreateCluster, or be null if the parts need no cluster.
 */
export async function stepsOfParts(selectors) {
  const parts = await Promise.all(selectors.map(load));
  const { cluster } = parts[0];
  async function prepare(ui) {
    await ui.open("/");
    await signIn(ui);
    if (cluster) await createShop(ui, cluster);
  }
  return [prepare, ...parts.flatMap((part) => part.steps)];
}
