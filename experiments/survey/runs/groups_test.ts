import assert from "node:assert/strict";
import { deployment } from "../../../tests/kit/objects.ts";
import { inputOf } from "../../input/testing.ts";
import { independentGroups } from "./groups.ts";

async function groupsOf(objects: readonly object[]): Promise<string[]> {
  const groups = independentGroups((await inputOf(objects)).objects.map(({ object }) => object));
  return groups.map((group) => group.objects.map(({ metadata }) => metadata?.name).sort().join(" "));
}

Deno.test("independentGroups() joins workloads by a budget, quota, claim, host port or affinity, and no others", async () => {
  const selector = { matchExpressions: [{ key: "app", operator: "In", values: ["a", "b"] }] };
  const term = { labelSelector: { matchLabels: { app: "h" } }, topologyKey: "kubernetes.io/hostname" };
  const claim = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
  const hostPort = { containers: [{ name: "c", image: "a", ports: [{ containerPort: 80, hostPort: 80 }] }] };
  const secret = { volumes: [{ name: "tls", secret: { secretName: "tls" } }] };
  assert.deepEqual(
    await groupsOf([
      deployment("a"),
      deployment("b"),
      { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name: "budget" }, spec: { selector } },
      deployment("c", claim),
      deployment("d", claim),
      deployment("e", hostPort),
      deployment("f", hostPort, { namespace: "other" }),
      deployment("g", { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } }),
      deployment("h"),
      deployment("i", {}, { namespace: "limited" }),
      deployment("j", {}, { namespace: "limited" }),
      {
        apiVersion: "v1",
        kind: "ResourceQuota",
        metadata: { name: "quota", namespace: "limited" },
        spec: { hard: { pods: 9 } },
      },
      deployment("k", secret),
      deployment("l", secret),
    ]),
    ["a b budget", "c d", "e f", "g h", "i j quota", "k", "l"],
  );
});

Deno.test("independentGroups() ignores a quota that only allows a million pods or more", async () => {
  async function isJoinedBy(hard: object): Promise<boolean> {
    const quota = { apiVersion: "v1", kind: "ResourceQuota", metadata: { name: "quota" }, spec: { hard } };
    return (await groupsOf([deployment("a"), deployment("b"), quota])).includes("a b quota");
  }
  assert.ok(!await isJoinedBy({ pods: "1M" }));
  assert.ok(await isJoinedBy({ pods: "1M", memory: "1Gi" }));
});
