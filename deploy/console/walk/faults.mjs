// Faults that steps inflict on the control plane and the clusters that ConsoleWalkIT has started.
import assert from "node:assert/strict";
import { once } from "node:events";
import { signIn } from "./session.mjs";

async function signalNode(ui, ClusterName, role, signal) {
  const { Shards } = await ui.api("DescribeClusterHealth", { ClusterName });
  const member = Shards[0].Members.find((each) => each.Role === role && each.Online);
  assert(member?.ProcessId > 0, `${ClusterName} has no running ${role}`);
  process.kill(member.ProcessId, signal);
  return member;
}

/** Kills a member of the first shard and returns it. The control plane restarts it. */
export const killNode = (ui, cluster, role = "primary") => signalNode(ui, cluster, role, "SIGKILL");

/** Suspends a member of the first shard. Returns the function that ends the outage. */
export async function freezeNode(ui, cluster, role = "primary") {
  const { ProcessId } = await signalNode(ui, cluster, role, "SIGSTOP");
  function resume() {
    process.off("exit", resume);
    process.kill(ProcessId, "SIGCONT");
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
export async function restartServe(ui, whileDown) {
  await askHarness("kill serve");
  await whileDown?.();
  await askHarness("start serve");
  await ui.page.reload();
  await signIn(ui);
}
