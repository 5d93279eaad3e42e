import assert from "node:assert/strict";
import { dirname } from "node:path";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { findKubectl, run, succeeded, TestHome } from "../e2e/harness.ts";
import { runOnTutorialCluster, tutorials } from "../manual/openings.ts";
import { consoleBlocks, isPrinted, type Step } from "../manual/pages.ts";

const pageWithSharedCluster = "how-it-works.md";

/** Returns a tutorial's steps. Before its last step removes the shared cluster, other pages' first commands use it. */
function stepsOf(page: string): Step[] {
  const steps = consoleBlocks(page).flat();
  if (page !== pageWithSharedCluster) return steps;
  const waitForDns = { command: "kubectl -n kube-system rollout status deployment/coredns", shown: [] };
  const openings = runOnTutorialCluster.flatMap((other) => consoleBlocks(other)[0] ?? assert.fail(other));
  return steps.toSpliced(-1, 0, waitForDns, ...openings);
}

async function followPage(page: string): Promise<void> {
  // The first command of tracing.md needs a cluster that traces requests.
  const tracing = page === pageWithSharedCluster ? { SAUROPOD_TRACE_SAMPLING: "200000" } : {};
  await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container", ...tracing });
  const steps = stepsOf(page);
  // One shell, because later commands use the variables of earlier ones.
  const separator = "-- next command --";
  const sauropod = 'sauropod() { SAUROPOD_COMMAND=sauropod deno task cluster "$@"; }';
  const script = ["set -e", sauropod, ...steps.map(({ command }) => `${command}\necho; echo '${separator}'`)].join(
    "\n",
  );
  const PATH = [dirname(Deno.execPath()), dirname(await findKubectl()), Deno.env.get("PATH")].join(":");
  const ran = await run("bash", ["-c", script], { env: { ...test.env, PATH }, timeoutMs: 300_000 });
  succeeded(ran);
  const outputs = ran.stdout.split(separator);
  assert.ok(steps.length >= 5);
  for (const [i, { command, shown }] of steps.entries()) {
    for (const line of shown) {
      assert.ok(isPrinted(line, outputs[i] ?? "", page), `${command} did not print "${line}", but: ${outputs[i]}`);
    }
  }
}

asRootInOwnNetwork(import.meta.url, () => {
  for (const page of tutorials) {
    const others = page === pageWithSharedCluster ? ", and the first ones of other pages," : "";
    Deno.test(`the commands of docs/${page}${others} print the output that the manual shows`, () => followPage(page));
  }
});
