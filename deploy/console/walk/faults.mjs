// Faults that steps inflict on the control plane and the clusters that ConsoleWalkIT has started.
import assert from "node:assert/strict";
import { once } from "node:events";
import { signIn } from "./session.mjs";

/** Suspends the primary of the first shard. Returns it, and the function that resumes it. */
export async function freezePrimary(ui, ClusterName) {
  const { Shards } = await ui.api("DescribeClusterHealth", { ClusterName });
  const node = Shards[0].Members.find((each) => each.Role === "primary" && each.Online);
  assert(node?.ProcessId > 0, `${ClusterName} has no running primary`);
  process.kill(node.ProcessId, "SIGSTOP");
  function resume() {
    process.off("exit", resume);
    process.kill(node.ProcessId, "SIGCONT");
  }
  process.on("exit", resume);
  return { node, resume };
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
