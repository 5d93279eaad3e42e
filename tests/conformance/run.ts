import { errorMessage } from "../../base/errors.ts";
import type { Api } from "./api.ts";
import { behaviours } from "./behaviours.ts";
import { catalogue, type CatalogueVersion, withoutTags } from "./catalogue.ts";
import { checks } from "./checks.ts";
import { type Check, type Environment, eventually } from "./helpers.ts";
import { good } from "./lifecycle.ts";

export interface CheckResult {
  /** The test's name, without tags. */
  readonly name: string;
  readonly state: "passed" | "failed";
  /** The reason for a failure. */
  readonly why: string;
}

/** Returns the keys of the checks for the tests whose names match `only`. */
export function selectChecks(version: CatalogueVersion, only = /^/): string[] {
  const names = new Set(catalogue(version).map(({ name }) => name));
  return [
    ...new Set(behaviours.filter(([name]) => only.test(name) && names.has(withoutTags(name))).map(([, key]) => key)),
  ];
}

/** Runs the checks with these keys, each in a namespace of its own, and returns a result for each test that they cover. */
export async function runCatalogue(
  api: Api,
  around: Environment,
  keys: readonly string[],
  concurrency = 1,
): Promise<CheckResult[]> {
  const outcomes: CheckResult[] = [];
  const queue = keys.entries();
  await Promise.all(Array.from({ length: concurrency }, async () => {
    for (const [index, key] of queue) {
      const check = checks[key];
      const startedAt = performance.now();
      const why = check === undefined ? `there is no check "${key}"` : await runOne(api, around, key, check, index + 1);
      const seconds = Math.round((performance.now() - startedAt) / 1000);
      around.progress?.(`${index + 1}/${keys.length} ${key} (${seconds} s): ${why.split("\n")[0] || "ok"}`);
      for (const [name] of behaviours.filter((each) => each[1] === key)) {
        outcomes.push({ name: withoutTags(name), state: why === "" ? "passed" : "failed", why });
      }
    }
  }));
  return outcomes;
}

/** @returns "" or why it failed */
async function runOne(api: Api, around: Environment, key: string, check: Check, serial: number): Promise<string> {
  const plain = key.toLowerCase().replace(/[^a-z0-9]+/g, "-");
  const namespace = `c${serial}-${plain}`.slice(0, 40).replace(/-$/, "");
  try {
    await makeNamespace(api, namespace);
    await check(api, namespace, around);
    return "";
  } catch (error) {
    return errorMessage(error) || "the check threw an error without a message";
  } finally {
    await api.call("DELETE", `/api/v1/namespaces/${namespace}`);
  }
}

async function makeNamespace(api: Api, name: string): Promise<void> {
  const metadata = { name, labels: { "conformance-run": name } };
  good(await api.call("POST", "/api/v1/namespaces", { metadata }), 201, "namespace");
  // Pods are not let in without.
  const path = `/api/v1/namespaces/${name}/serviceaccounts/default`;
  await eventually("the default ServiceAccount", async () => (await api.call("GET", path)).code === 200);
}

/** Prints what is not checked and what failed, each with its reason, and then the counts out of the whole list. */
export function report(
  version: CatalogueVersion,
  outcomes: readonly CheckResult[],
  print: (line: string) => void,
): void {
  const entries = catalogue(version);
  for (const it of entries) if (it.kind === "unchecked") print(`NOT CHECKED ${it.name} (${it.reason})`);
  const failed = outcomes.filter((it) => it.state === "failed");
  for (const it of failed) print(`FAILED ${it.name}\n       ${it.why.split("\n").join("\n       ")}`);
  const unchecked = entries.filter((it) => it.kind === "unchecked").length;
  print(`\nThese are Sauropod's own checks for the tests of Kubernetes ${version}, and no certification.`);
  print(
    `${entries.length} tests: ${outcomes.length} checked in this run, ${
      entries.length - unchecked - outcomes.length
    } skipped, ` +
      `${unchecked} not checked`,
  );
  print(`${outcomes.length - failed.length} passed, ${failed.length} failed`);
}
