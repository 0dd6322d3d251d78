// Faults that steps inflict on the control plane and the clusters that ConsoleWalkIT has started.
import assert from "node:assert/strict";
import { once } from "node:events";
import { signIn } from "./session.mjs";

/** Returns the members of the first shard. */
export const members = async (ui, ClusterName) =>
  (await ui.api("DescribeClusterHealth", { ClusterName })).Shards[0].Members;

export async function findNode(ui, cluster, role) {
  const node = (await members(ui, cluster)).find((each) => each.Role === role && each.Online);
  assert(node?.ProcessId > 0, `${cluster} has no running ${role}`);
  return node;
}

/** Suspends a node's process. Returns the function that resumes it. */
export function freeze(node) {
  process.kill(node.ProcessId, "SIGSTOP");
  function resume() {
    process.off("exit", resume);
    process.kill(node.ProcessId, "SIGCONT");
  }
  process.on("exit", resume);
  return resume;
}

/** ConsoleWalkIT reads the request from this process's output, and answers on its input. */
async function askHarness(request) {
  console.log(`harness: ${request}`);
  await once(process.stdin.resume(), "data");
  process.stdin.pause();
}

/** Kills `engram serve` and starts it again. Sessions end with it, so this signs in again. */
export async function restartServe(ui) {
  await askHarness("kill serve");
  await askHarness("start serve");
  await ui.page.reload();
  await signIn(ui);
}
