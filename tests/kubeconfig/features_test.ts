/** Our client does with each feature what `deno task soak:kubeconfig` has seen kubectl do. */
import assert from "node:assert/strict";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { problemOf, runCase, type Setting, singleCases } from "./cases.ts";
import { createCertificates } from "./certificates.ts";
import { listPods } from "./list_pods.ts";

const proxyVariables = ["HTTP", "HTTPS", "NO"].flatMap((name) => [`${name}_PROXY`, `${name.toLowerCase()}_proxy`]);

function setEnvironment(values: Readonly<Record<string, string | undefined>>): void {
  for (const [name, value] of Object.entries(values)) value ? Deno.env.set(name, value) : Deno.env.delete(name);
}

async function list({ env, context }: Setting, stallTimeoutMs: number): Promise<string> {
  const wanted = { ...Object.fromEntries(proxyVariables.map((name) => [name, undefined])), ...env };
  const before = Object.fromEntries(Object.keys(wanted).map((name) => [name, Deno.env.get(name)]));
  const platform = createDenoPlatform({ component: "test", logLevel: "error" });
  const timers = { ...platform.timers, sleep: () => Promise.resolve() };
  setEnvironment(wanted);
  try {
    return await listPods({ ...platform, timers }, context, stallTimeoutMs);
  } finally {
    setEnvironment(before);
  }
}

// Node's sockets finish closing after the test.
const options = { sanitizeOps: false, sanitizeResources: false };

Deno.test(
  "a kubeconfig works with each feature that kubectl takes, and an error names its cause",
  options,
  async () => {
    const certificates = await createCertificates();
    const problems: string[] = [];
    for (const features of singleCases()) {
      const [[name, feature] = []] = features;
      // A plug-in that must prompt would find the terminal from which a person runs this test.
      if (feature?.isForSoak || name?.includes("must prompt") && Deno.stdin.isTerminal()) continue;
      const stallTimeoutMs = feature?.cause?.test("sent nothing for") ? 100 : 60_000;
      const problem = problemOf(features, await runCase(features, certificates, (it) => list(it, stallTimeoutMs)));
      if (problem !== null) problems.push(`${name}: ${problem}`);
    }
    assert.deepEqual(problems, []);
  },
);
