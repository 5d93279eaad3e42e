import assert from "node:assert/strict";
import { dirname } from "node:path";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { findKubectl, root, run, succeeded, TestHome } from "../e2e/harness.ts";

/** The commands of a page's console blocks, each with the lines that it shows below them. */
function stepsOf(page: string): { command: string; shown: string[] }[] {
  const blocks = [...page.matchAll(/^```console\n([^]*?)^```/gm)].map(([, block]) => block).join("");
  return blocks.split(/^\$ /m).slice(1).map((step) => {
    const [command = "", ...shown] = step.trimEnd().split("\n");
    return { command, shown };
  });
}

async function followPage(page: string): Promise<void> {
  await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
  const steps = stepsOf(await Deno.readTextFile(`${root}${page}`));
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
      const pattern = new RegExp(line.split(/ ?\.\.\. ?/).map(RegExp.escape).join(".*"));
      assert.match(outputs[i] ?? "", pattern, `${command} printed: ${outputs[i]}`);
    }
  }
}

asRootInOwnNetwork(import.meta.url, () => {
  for (
    const page of [
      "docs/how-it-works.md",
      "docs/federation-tutorial.md",
      "docs/failover-tutorial.md",
      "docs/bench-tutorial.md",
    ]
  ) {
    Deno.test(`the commands of ${page} print the output that the page shows`, () => followPage(page));
  }
});
