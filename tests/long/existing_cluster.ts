/** Runs commands with `--subject context/NAME` on a cluster that the test has started, and sees what they leave there. */
import assert from "node:assert/strict";
import type { KubeObject } from "../../api/meta.ts";
import type { TestHome } from "../e2e/harness.ts";

/** Returns a line for each object, which changes with anything but its status. Events expire, and Leases are renewed. */
export async function objectsOf(test: TestHome): Promise<string[]> {
  const kinds = (await test.ok("api-resources", "--verbs=list,watch", "-o", "name")).trim().split("\n")
    .filter((name) => !/^events\b/.test(name));
  const listed = await test.kubectl(["get", kinds.join(), "--all-namespaces", "-o", "json"]);
  assert.equal(listed.code, 0, listed.stderr);
  const { items }: { items: (KubeObject & { spec?: unknown; data?: unknown })[] } = JSON.parse(listed.stdout);
  return items.map(({ kind, metadata: { namespace, name, uid, labels, deletionTimestamp } = {}, spec, data }) =>
    JSON.stringify([kind, namespace, name, uid, labels, deletionTimestamp, kind === "Lease" ? null : spec, data])
  ).sort();
}

export async function runNamespaces(test: TestHome): Promise<string> {
  return (await test.kubectl(["get", "namespaces", "-l", "sauropod.dev/run", "-o", "name"])).stdout.trim();
}

/** Starts a command, and signals it some time after it has created its namespace. @returns its exit code */
export async function interrupted(
  test: TestHome,
  args: readonly string[],
  { signal, afterMs }: { readonly signal: Deno.Signal; readonly afterMs: number },
): Promise<number> {
  const child = test.start(args);
  try {
    await test.until("the run's namespace", async () => await runNamespaces(test) !== "");
    await new Promise((resolve) => setTimeout(resolve, afterMs));
  } finally {
    child.kill(signal);
  }
  return (await child.status).code;
}
