import assert from "node:assert/strict";
import type { ResourceQuota } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { pods } from "../../../api/resources.ts";
import { objectOf, requesting } from "../../../tests/kit/objects.ts";
import { Quotas, type QuotaUsers } from "./quotas.ts";

function pod(cpu: number, namespace = "default"): KubeObject {
  return objectOf("v1", "Pod", "p", { metadata: { namespace }, spec: requesting(cpu) });
}

function quota(hard: Record<string, string>, used: Record<string, string> = {}): ResourceQuota {
  const metadata = { name: "q", namespace: "default" };
  return { apiVersion: "v1", kind: "ResourceQuota", metadata, spec: { hard }, status: { used } };
}

function quotasOf(hard: Record<string, string>, users: Partial<QuotaUsers> = {}): Quotas {
  return new Quotas([quota(hard)], { present: [], reported: [], ended: [], ...users });
}

/** Returns how many pods of one CPU the quotas still admit. */
function roomIn(quotas: Quotas): number {
  const restore = quotas.save("default");
  let count = 0;
  while (count < 20 && quotas.charge(pods, pod(1)) === undefined) count++;
  restore();
  return count;
}

Deno.test("Quotas starts from the larger of what it counts and what the status reports beyond the ended pods", () => {
  const roomWith = (cpu: string, ended: KubeObject[] = []) =>
    roomIn(quotasOf({ cpu: "10" }, { present: [pod(2), pod(5, "other")], reported: [quota({}, { cpu })], ended }));
  assert.deepEqual([roomWith("1"), roomWith("6"), roomWith("6", [pod(3)]), roomWith("6", [pod(5)])], [8, 4, 7, 8]);
});

Deno.test("Quotas charges an update for its increase, and a refused or foreign pod for nothing", () => {
  const quotas = quotasOf({ cpu: "10" }, { present: [pod(4)] });
  assert.match(quotas.charge(pods, pod(7)) ?? "", /exceeded quota/);
  assert.equal(quotas.charge(pods, pod(99, "other")), undefined);
  assert.equal(quotas.charge(pods, pod(7), pod(4)), undefined);
  assert.equal(roomIn(quotas), 3);
  quotas.count(pod(5));
  quotas.release(pod(7));
  assert.equal(roomIn(quotas), 5);
});
