/**
 * Tries to break what docs/federation.md and federation/README.md say stays, is refused or never happens, where no
 * other test does.
 */
import { deepStrictEqual as deepEqual, match, ok, rejects, strictEqual as equal } from "node:assert/strict";
import type { ConfigMap } from "../../../api/gen/types.ts";
import {
  apiServices,
  configMaps,
  deployments,
  namespaces,
  priorityClasses,
  type ResourceInfo,
} from "../../../api/resources.ts";
import * as federation from "../../../federation/mod.ts";
import { deployment } from "../cluster_story.ts";
import { FederationWorld, namespace, selecting } from "./world.ts";

const { clusterPropagationPolicies, clusters, overridePolicies, propagationPolicies, resourceBindings, works } =
  federation;

function on(...clusterNames: string[]) {
  return { clusterAffinity: { clusterNames } };
}

Deno.test("a simulated federation behaves as its manual documents, and rejects unsupported Karmada fields", async (t) => {
  await using world = await FederationWorld.start({ seed: 4, members: 2, isNodeless: true });
  const { hub } = world;
  const versions = (name: string) =>
    Promise.all(
      world.names.map(async (member) => (await world.find<ConfigMap>(member, configMaps, name))?.data?.["version"]),
    );
  const becomes = (name: string, expected: readonly (string | undefined)[]) =>
    hub.until(async () => String(await versions(name)) === String(expected), { within: "15s" });
  async function propagate(name: string, spec: object = {}): Promise<void> {
    await hub.client.create<ConfigMap>(configMaps, { metadata: { namespace, name }, data: { version: "1" } });
    await world.policy(name, { resourceSelectors: [selecting(configMaps, name)], ...spec });
    await world.condition(resourceBindings, `${name}-configmap`, "FullyApplied", "FullyAppliedSuccess");
  }
  const managed = async (info: ResourceInfo) =>
    (await world.member("member1").client.list(info, { labelSelector: "karmada.io/managed" })).items
      .map(({ metadata }) => [metadata?.namespace, metadata?.name].join("/"));

  await t.step(
    "no policy reaches another namespace, the system's namespaces, or Kubernetes's own objects",
    async () => {
      const labels = { "namespace.karmada.io/skip-auto-propagation": "true" };
      await hub.client.create(namespaces, { metadata: { name: "skipped", labels } });
      for (const name of ["kube-own", "karmada-own", "other"]) {
        await hub.client.create(namespaces, { metadata: { name } });
        await hub.client.create(configMaps, { metadata: { namespace: name, name: "here" } });
      }
      const everyOne = ({ group, version, kind }: ResourceInfo, more = {}) => (
        { apiVersion: [group, version].filter(Boolean).join("/"), kind, ...more }
      );
      await world.policy("abroad", { resourceSelectors: [everyOne(configMaps, { namespace: "other" })] });
      const resourceSelectors = [
        ...["kube-own", "karmada-own", "kube-system"].map((name) => everyOne(configMaps, { namespace: name })),
        everyOne(priorityClasses),
        everyOne(apiServices, { name: "v1.apps" }),
      ];
      await hub.client.create<federation.PropagationPolicy>(clusterPropagationPolicies, {
        metadata: { name: "system" },
        spec: { resourceSelectors, conflictResolution: "Overwrite" },
      });
      await hub.clock.advance("1s");
      deepEqual(await Promise.all([namespaces, configMaps, priorityClasses, apiServices].map(managed)), [
        ["/other"],
        [],
        [],
        [],
      ]);
    },
  );

  await t.step("a policy that cannot be met keeps the last placement, and gives the template no labels", async () => {
    await propagate("unmet", { placement: on("member1") });
    await world.change(propagationPolicies, "unmet", { spec: { placement: on("member9") } });
    await world.condition(propagationPolicies, "unmet", "Scheduled", "NoClusterFit");
    await hub.clock.advance("1s");
    deepEqual(await versions("unmet"), ["1", undefined]);
    equal((await hub.client.get(configMaps, "unmet", namespace)).metadata?.labels, undefined);
  });

  await t.step("an override that fails to apply leaves the member's object unchanged", async () => {
    await propagate("overridden");
    const overriders = { plaintext: [{ path: "/no/such", operator: "replace" as const, value: "" }] };
    await hub.client.create<federation.OverridePolicy>(overridePolicies, {
      metadata: { namespace, name: "broken" },
      spec: { resourceSelectors: [selecting(configMaps, "overridden")], overriders },
    });
    await hub.clock.advance("100ms");
    await world.change(configMaps, "overridden", { data: { version: "2" } });
    match(await world.condition(propagationPolicies, "overridden", "Applied", "AppliedFailed"), /does not apply/);
    deepEqual(await versions("overridden"), ["1", "1"]);
  });

  await t.step("a member keeps its own replicas under the retain-replicas label", async () => {
    const scaled = deployment("scaled", 1);
    Object.assign(scaled.metadata ?? {}, { labels: { "resourcetemplate.karmada.io/retain-replicas": "true" } });
    await hub.apply(scaled);
    await world.policy("scaled", {});
    await world.condition(resourceBindings, "scaled-deployment", "FullyApplied", "FullyAppliedSuccess");
    await world.change(deployments, "scaled", { spec: { replicas: 5 } }, world.member("member1"));
    await world.change(deployments, "scaled", { spec: { minReadySeconds: 1 } });
    await hub.clock.advance("2s");
    deepEqual(await world.replicas("scaled"), [5, 1]);
  });

  await t.step("preserveResourcesOnDeletion counts when it comes with the edit that moves the object", async () => {
    await propagate("preserved");
    await world.change(propagationPolicies, "preserved", {
      spec: { placement: on("member1"), preserveResourcesOnDeletion: true },
    });
    await hub.clock.advance("1s");
    deepEqual(await versions("preserved"), ["1", "1"]);
  });

  await t.step("a suspension holds changes back, but no deletion", async () => {
    await propagate("suspended");
    await world.change(propagationPolicies, "suspended", { spec: { suspension: { dispatching: true } } });
    await hub.clock.advance("100ms");
    await world.change(configMaps, "suspended", { data: { version: "2" } });
    await hub.clock.advance("1s");
    deepEqual(await versions("suspended"), ["1", "1"]);
    await hub.client.delete(configMaps, "suspended", namespace);
    await becomes("suspended", [undefined, undefined]);
  });

  await t.step("when a template's policy is deleted, another matching policy takes over", async () => {
    await propagate("inherited");
    await world.policy("heir", { resourceSelectors: [selecting(configMaps, "inherited")], placement: on("member2") });
    await hub.clock.advance("500ms");
    deepEqual(await versions("inherited"), ["1", "1"]);
    await hub.client.delete(propagationPolicies, "inherited", namespace);
    await becomes("inherited", [undefined, "1"]);
  });

  await t.step("a manually edited Work is reverted", async () => {
    await propagate("edited", { placement: on("member1") });
    const { items } = await hub.client.list<federation.Work>(works, { namespace: "karmada-es-member1" });
    const work = items.find(({ metadata }) => metadata?.name?.startsWith("edited"));
    ok(work);
    await hub.client.update<federation.Work>(works, { ...work, spec: { ...work.spec, suspendDispatching: true } });
    await world.change(configMaps, "edited", { data: { version: "2" } });
    await becomes("edited", ["2", undefined]);
  });

  await t.step("an unreachable member gets nothing new, and applies a deletion when it returns", async () => {
    await propagate("late");
    world.federation.cutOff(["member2"]);
    await world.condition(clusters, "member2", "Ready", "ClusterNotReachable");
    await propagate("new");
    deepEqual((await world.binding("new-configmap")).spec.clusters, [{ name: "member1" }]);
    await hub.client.delete(configMaps, "late", namespace);
    await becomes("late", [undefined, "1"]);
    await world.heal();
    await becomes("late", [undefined, undefined]);
  });

  await t.step("every unsupported field is rejected by name", async () => {
    const resourceSelectors = [selecting(configMaps, "none")];
    const cluster = {
      syncMode: "Push",
      apiEndpoint: "https://none",
      secretRef: { namespace: "karmada-cluster", name: "none" },
    };
    const policy = (spec: object) => [propagationPolicies, { resourceSelectors, ...spec }] as const;
    const refused = {
      dependentOverrides: policy({ dependentOverrides: [] }),
      activationPreference: policy({ activationPreference: "Lazy" }),
      schedulePriority: policy({ schedulePriority: {} }),
      schedulerName: policy({ schedulerName: "other" }),
      association: policy({ association: true }),
      workloadAffinity: policy({ placement: { workloadAffinity: {} } }),
      overflowAffinities: policy({ placement: { clusterAffinities: [{ affinityName: "a", overflowAffinities: [] }] } }),
      spreadByLabel: policy({ placement: { spreadConstraints: [{ spreadByLabel: "a" }] } }),
      statePreservation: policy({ failover: { cluster: { statePreservation: {} } } }),
      fieldOverrider: [overridePolicies, { overriders: { fieldOverrider: [] } }],
      syncMode: [clusters, { ...cluster, syncMode: "Pull" }],
      impersonatorSecretRef: [clusters, { ...cluster, impersonatorSecretRef: {} }],
      proxyHeader: [clusters, { ...cluster, proxyHeader: {} }],
      resourceModels: [clusters, { ...cluster, resourceModels: [] }],
    } as const;
    for (const [field, [info, spec]] of Object.entries(refused)) {
      const metadata = { name: "refused", ...(info.namespaced && { namespace }) };
      await rejects(hub.client.create<federation.Template>(info, { metadata, spec }), new RegExp(field));
    }
  });
});
