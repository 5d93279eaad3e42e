import { deepStrictEqual as equal } from "node:assert/strict";
import type { PodSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { contentsOf } from "../contents.ts";
import { prerequisiteRemarks } from "./prerequisites.ts";
import type { Release } from "./releases.ts";
import { asHook, releaseWith, withMetadata } from "./testing.ts";

const usingSecret = (name = "key") => ({ volumes: [{ name: "v", secret: { secretName: name } }] });
const secret = objectOf("v1", "Secret", "key");
const upgrade = { isUpgrade: true };

function web(spec: Partial<PodSpec> = usingSecret(), replicas = 1): KubeObject {
  return workload("Deployment", "web", replicas, requesting(1, spec));
}

function job(spec: Partial<PodSpec> = usingSecret(), status: object = {}): KubeObject {
  return objectOf("batch/v1", "Job", "task", {
    metadata: { namespace: "default" },
    spec: { template: { spec: requesting(1, spec) } },
    status,
  });
}

function check(
  cases: readonly [chart: KubeObject[], cluster: KubeObject[], Partial<Release>, expected: string][],
): void {
  for (const [i, [chart, cluster, fields, expected]] of cases.entries()) {
    const contents = contentsOf(uncheckedInput([node("n"), ...cluster]));
    const remarks = prerequisiteRemarks(releaseWith(chart, fields), chart, contents);
    equal(remarks.map(({ verdict, code }) => `${verdict}: ${code}`).join(), expected, `case ${i}`);
  }
}

Deno.test("a first hook cannot use an object of the main step, unless the cluster has or may have it", () => {
  const early = "does not fit: needed-before-creation";
  const ofUpgrade = withMetadata(job(), { annotations: { "helm.sh/hook": "pre-upgrade" } });
  check([
    [[asHook(job()), secret], [], {}, early],
    [[asHook(job()), secret], [secret], {}, ""],
    [[asHook(job()), secret], podsOf("Pod", "user", ["n"], requesting(1, usingSecret())), {}, ""],
    [[asHook(job()), secret], podsOf("Pod", "user", [""], requesting(1, usingSecret())), {}, early],
    [[asHook(job()), asHook(secret)], [], {}, ""],
    [[asHook(job())], [], {}, ""],
    [[ofUpgrade, secret], [], upgrade, "unknown: needed-from-earlier-revision"],
    [[ofUpgrade, secret], [objectOf("v1", "Secret", "other")], upgrade, early],
  ]);
});

Deno.test("a workload cannot use a hook that is deleted", () => {
  const passing = asHook(secret, "hook-succeeded");
  check([
    [[passing, web()], [], {}, "does not fit: needed-hook-deleted"],
    [[passing, web()], [], { isRendered: false }, "unknown: not-modelled"],
    [[passing, web(usingSecret(), 0)], [], {}, ""],
  ]);
});
