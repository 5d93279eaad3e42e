import {
  deepStrictEqual as deepEqual,
  match,
  notStrictEqual as notEqual,
  ok,
  strictEqual as equal,
} from "node:assert/strict";
import { hasCondition } from "../../../api/conditions.ts";
import { getPath } from "../../../api/json_value.ts";
import type {
  ConfigMap,
  Deployment,
  Job,
  ResourceQuota,
  RoleBinding,
  Secret,
  Service,
} from "../../../api/gen/types.ts";
import {
  clusterRoles,
  configMaps,
  customResourceDefinitions,
  defineResource,
  deployments,
  jobs,
  namespaces,
  persistentVolumeClaims,
  podDisruptionBudgets,
  pods,
  resourceQuotas,
  roleBindings,
  secrets,
  services,
} from "../../../api/resources.ts";
import {
  clusterPropagationPolicies,
  clusters,
  explain,
  overridePolicies,
  type OverridePolicy,
  propagationPolicies,
  type PropagationPolicy,
  resourceBindings,
  type Template,
  works,
} from "../../../federation/mod.ts";
import { deployment } from "../cluster_story.ts";
import { divided, FederationWorld, namespace, selecting } from "./world.ts";

function configMap(name: string, data: Record<string, string> = {}): ConfigMap {
  return { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace }, data };
}

function on(...clusterNames: string[]) {
  return { clusterAffinity: { clusterNames } };
}

/** One federation serves all steps: starting it is most of the cost. Each step has objects of its own. */
Deno.test("a federation's control plane propagates, divides, overrides and deletes objects in its member clusters", async (t) => {
  await using world = await FederationWorld.start({ seed: 1, members: 2 });
  const { hub } = world;
  const first = world.member("member1");
  const dataIn = async (member: string, name: string) => (await world.find<ConfigMap>(member, configMaps, name))?.data;

  await t.step("replicas are divided by weight, overridden, summed, corrected after drift, and deleted", async () => {
    const staticWeightList = [1, 2].map((weight) => ({ targetCluster: { clusterNames: [`member${weight}`] }, weight }));
    await hub.client.create<OverridePolicy>(overridePolicies, {
      metadata: { name: "web", namespace },
      spec: {
        resourceSelectors: [selecting(deployments, "web")],
        overrideRules: [{
          targetCluster: { clusterNames: ["member2"] },
          overriders: { imageOverrider: [{ component: "Tag", operator: "replace", value: "2" }] },
        }],
      },
    });
    await hub.apply(deployment("web", 3));
    await world.policy("web", { placement: { replicaScheduling: { weightPreference: { staticWeightList } } } });
    await hub.ready("deploy/web");
    deepEqual(await world.replicas("web", "ready"), [1, 2]);
    const imageIn = async (member: string) =>
      (await world.find<Deployment>(member, deployments, "web"))?.spec?.template.spec?.containers[0]?.image;
    deepEqual([await imageIn("member1"), await imageIn("member2")], ["sauropod.dev/pause:1", "sauropod.dev/pause:2"]);
    deepEqual(await explain(hub.client, { ...selecting(deployments, "web"), namespace, name: "web" }), [
      "The PropagationPolicy web selects Deployment web.",
      "member1: 1 replica; applied, health Healthy.",
      "member2: 2 replicas; applied, health Healthy; changed by the OverridePolicy web.",
    ]);

    await world.change(deployments, "web", { metadata: { labels: { own: "yes" } }, spec: { replicas: 4 } }, first);
    await world.settles("web", [1, 2]);
    equal((await world.find("member1", deployments, "web"))?.metadata?.labels?.["own"], "yes");

    await hub.client.delete(deployments, "web", namespace);
    await world.settles("web", [null, null]);
    await hub.until(async () => (await hub.client.list(works)).items.length === 0);
  });

  await t.step("a member's existing object is overwritten only on request, and otherwise never deleted", async () => {
    for (const name of ["theirs", "taken"]) {
      await first.apply(configMap(name, { owner: "member" }));
      await hub.apply(configMap(name, { owner: "hub" }));
      await world.policy(name, { resourceSelectors: [selecting(configMaps, name)] });
      match(await world.condition(propagationPolicies, name, "Applied", "AppliedFailed"), /member1: .* already/);
      deepEqual([await dataIn("member1", name), await dataIn("member2", name)], [{ owner: "member" }, {
        owner: "hub",
      }]);
    }
    await world.change(propagationPolicies, "taken", { spec: { conflictResolution: "Overwrite" } });
    await world.condition(resourceBindings, "taken-configmap", "FullyApplied", "FullyAppliedSuccess");
    deepEqual(await dataIn("member1", "taken"), { owner: "hub" });
    for (const name of ["theirs", "taken"]) await hub.client.delete(configMaps, name, namespace);
    await hub.until(async () => (await hub.client.list(works)).items.length === 0);
    deepEqual([await dataIn("member1", "theirs"), await dataIn("member1", "taken")], [{ owner: "member" }, undefined]);
  });

  await t.step(
    "deleting a policy, a binding or a member's Works deletes nothing; neither does an orphaning deletion",
    async () => {
      for (const name of ["kept", "orphan", "preserved"]) {
        await hub.apply(configMap(name, { version: "1" }));
        const preserveResourcesOnDeletion = name === "preserved";
        await world.policy(name, { resourceSelectors: [selecting(configMaps, name)], preserveResourcesOnDeletion });
        await world.condition(resourceBindings, `${name}-configmap`, "FullyApplied", "FullyAppliedSuccess");
      }
      const uid = (await world.find("member1", configMaps, "kept"))?.metadata?.uid;
      await hub.client.delete(resourceBindings, "kept-configmap", namespace);
      await hub.client.delete(namespaces, "karmada-es-member1");
      await hub.clock.advance("12s");
      await world.condition(resourceBindings, "kept-configmap", "FullyApplied", "FullyAppliedSuccess");
      await hub.client.delete(propagationPolicies, "kept", namespace);
      await world.condition(resourceBindings, "kept-configmap", "Scheduled", "NoPolicy");
      await world.change(configMaps, "kept", { data: { version: "2" } });
      await hub.client.delete(configMaps, "orphan", namespace, { propagationPolicy: "Orphan" });
      await hub.client.delete(configMaps, "preserved", namespace);
      await hub.until(async () => (await hub.client.list(works)).items.length === 2);
      for (const name of ["kept", "orphan", "preserved"]) {
        deepEqual(
          await dataIn("member1", name),
          { version: "1" },
          name,
        );
      }
      equal((await world.find("member1", configMaps, "kept"))?.metadata?.uid, uid);
    },
  );

  await t.step("dependencies follow a workload, and its claim outlives it", async () => {
    const app = deployment("app", 0);
    const volumes = [{ name: "a", configMap: { name: "app" } }, {
      name: "b",
      persistentVolumeClaim: { claimName: "app" },
    }];
    Object.assign(app.spec?.template.spec ?? {}, { volumes });
    const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } };
    await world.policy("app", { placement: on("member2"), propagateDeps: true });
    await hub.apply([app, configMap("app", { a: "b" })]);
    await hub.client.create<Template>(persistentVolumeClaims, { metadata: { name: "app", namespace }, spec });
    await hub.until(async () =>
      Boolean(await dataIn("member2", "app") && await world.find("member2", persistentVolumeClaims, "app"))
    );
    equal(await dataIn("member1", "app"), undefined);
    await hub.client.delete(deployments, "app", namespace);
    await hub.until(async () => await dataIn("member2", "app") === undefined);
    await hub.clock.advance("1s");
    equal((await world.find("member2", persistentVolumeClaims, "app"))?.metadata?.name, "app");
    await hub.client.delete(persistentVolumeClaims, "app", namespace);
    await hub.until(async () => await world.find("member2", persistentVolumeClaims, "app") === undefined);
  });

  await t.step("a member allocates a Service's IP and ports, except a port that the user chose", async () => {
    const ports = [{ name: "chosen", port: 80, nodePort: 30_080 }, { name: "any", port: 81 }];
    await hub.client.create<Service>(services, {
      metadata: { name: "ports", namespace },
      spec: { type: "NodePort", ports },
    });
    const allotted = (await hub.client.get<Service>(services, "ports", namespace)).spec;
    const blocker = { type: "NodePort", clusterIP: allotted?.clusterIP ?? "", ports: allotted?.ports?.slice(1) ?? [] };
    await first.client.create<Service>(services, { metadata: { name: "blocker", namespace }, spec: blocker });
    await world.policy("ports", { resourceSelectors: [selecting(services, "ports")] });
    await world.condition(resourceBindings, "ports-service", "FullyApplied", "FullyAppliedSuccess");
    const { spec } = await world.find<Service>("member1", services, "ports") ?? {};
    equal(spec?.ports?.[0]?.nodePort, 30_080);
    notEqual(spec?.clusterIP, allotted?.clusterIP);
  });

  await t.step("a Job's completions are divided, and it completes on the hub", async () => {
    const container = { name: "main", image: "sauropod.dev/pause:1" };
    const template = { spec: { restartPolicy: "Never", containers: [container] } };
    await hub.client.create<Job>(jobs, {
      metadata: { name: "job", namespace },
      spec: { parallelism: 2, completions: 2, ttlSecondsAfterFinished: 60, template },
    });
    await world.policy("job", { resourceSelectors: [selecting(jobs, "job")], placement: divided });
    await hub.until(async () => (await hub.client.get<Job>(jobs, "job", namespace)).status?.active === 2);
    for (const member of world.federation.members.values()) {
      const { spec } = await member.client.get<Job>(jobs, "job", namespace);
      deepEqual([spec?.completions, spec?.ttlSecondsAfterFinished], [1, undefined]);
      const [pod] = (await member.client.list(pods, { labelSelector: "job-name=job" })).items;
      const target = { name: pod?.metadata?.name ?? "", namespace, subresource: "status" };
      await member.client.patch(pods, target, "merge", { status: { phase: "Succeeded" } });
    }
    await hub.until(async () => hasCondition(await hub.client.get<Job>(jobs, "job", namespace), "Complete"));
    equal((await hub.client.get<Job>(jobs, "job", namespace)).status?.succeeded, 2);
  });

  await t.step("a divided Job is suspended as a whole, and stops when its failures add up to too many", async () => {
    const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "sauropod.dev/pause:1" }] } };
    const spec = { parallelism: 2, completions: 4, backoffLimit: 1, suspend: true, template };
    await hub.client.create<Job>(jobs, { metadata: { name: "failing", namespace }, spec });
    await world.policy("failing", { resourceSelectors: [selecting(jobs, "failing")], placement: divided });
    await world.condition(jobs, "failing", "Suspended", "JobSuspended");
    await world.change(jobs, "failing", { spec: { suspend: false } });
    await hub.until(async () => (await hub.client.get<Job>(jobs, "failing", namespace)).status?.active === 2);
    await world.condition(jobs, "failing", "Suspended", "JobResumed");
    for (const { client } of world.federation.members.values()) {
      const [pod] = (await client.list(pods, { labelSelector: "job-name=failing" })).items;
      const target = { name: pod?.metadata?.name ?? "", namespace, subresource: "status" };
      await client.patch(pods, target, "merge", { status: { phase: "Failed" } });
    }
    await world.condition(jobs, "failing", "Failed", "BackoffLimitExceeded");
    for (const member of world.names) equal((await world.find<Job>(member, jobs, "failing"))?.spec?.suspend, true);
  });

  await t.step(
    "members with a rollout budget of one pod roll out in turn, and a budget follows their shares",
    async () => {
      const object = deployment("turns", 4);
      const strategy = { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } };
      Object.assign(object.spec ?? {}, { strategy, minReadySeconds: 1 });
      await hub.client.create(deployments, object);
      const spec = { minAvailable: 2, selector: { matchLabels: { app: "turns" } } };
      await hub.client.create<Template>(podDisruptionBudgets, { metadata: { name: "turns", namespace }, spec });
      const resourceSelectors = [selecting(deployments, "turns"), selecting(podDisruptionBudgets, "turns")];
      await world.policy("turns", { resourceSelectors, placement: divided });
      await world.settles("turns", [2, 2]);
      for (const member of world.names) {
        equal(getPath(await world.find(member, podDisruptionBudgets, "turns"), "spec", "minAvailable"), 1);
      }
      await world.change(deployments, "turns", { spec: { template: { metadata: { annotations: { version: "2" } } } } });
      let fewest = Infinity;
      await hub.until(async () => {
        const [a, b] = await world.replicas("turns", "ready");
        fewest = Math.min(fewest, Number(a) + Number(b));
        const { status } = await hub.client.get<Deployment>(deployments, "turns", namespace);
        return status?.observedGeneration === 2 && status.updatedReplicas === 4 && status.availableReplicas === 4;
      });
      equal(fewest, 3);
      await hub.client.delete(deployments, "turns", namespace);
    },
  );

  await t.step(
    "a custom resource is divided by its scale subresource, and is Ready when it is in every member",
    async () => {
      const widgets = defineResource("example.com", "v1", "Widget", "widgets");
      await world.policy("widget", { resourceSelectors: [selecting(widgets, "w")], placement: divided });
      match(
        await world.condition(propagationPolicies, "widget", "Scheduled", "InvalidSelector"),
        /does not serve this kind/,
      );
      const scale = { specReplicasPath: ".spec.size", statusReplicasPath: ".status.size" };
      const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
      const versions = [{ name: "v1", served: true, storage: true, schema, subresources: { status: {}, scale } }];
      await hub.client.create<Template>(customResourceDefinitions, {
        metadata: { name: "widgets.example.com" },
        spec: { group: widgets.group, scope: "Namespaced", names: { kind: "Widget", plural: "widgets" }, versions },
      });
      await hub.until(async () =>
        Boolean(await hub.client.create<Template>(widgets, { metadata: { name: "w", namespace }, spec: { size: 4 } }))
      );
      match(
        await world.condition(propagationPolicies, "widget", "Applied", "AppliedFailed"),
        /lack the namespace or the CRD/,
      );
      await hub.client.create<PropagationPolicy>(clusterPropagationPolicies, {
        metadata: { name: "widgets" },
        spec: { resourceSelectors: [selecting(customResourceDefinitions, "widgets.example.com")] },
      });
      await world.condition(resourceBindings, "w-widget", "FullyApplied", "FullyAppliedSuccess");
      const report = (member: string, status: string, reason: string) =>
        world.member(member).client.patch(widgets, { name: "w", namespace, subresource: "status" }, "merge", {
          status: { size: 2, conditions: [{ type: "Ready", status, reason }] },
        });
      await report("member1", "True", "Fine");
      await report("member2", "False", "Starting");
      await world.condition(widgets, "w", "Ready", "Starting");
      await report("member2", "True", "Fine");
      await world.condition(widgets, "w", "Ready", "Fine");
      await hub.until(async () => getPath(await hub.client.get(widgets, "w", namespace), "status", "size") === 4);
      deepEqual((await world.find<Template>("member2", widgets, "w"))?.["spec"], { size: 2 });
    },
  );

  await t.step("no policy sends out the members' credentials, and no override leaves its namespace", async () => {
    await hub.client.create<Secret>(secrets, { metadata: { name: "plain", namespace } });
    await hub.client.create<OverridePolicy>(overridePolicies, {
      metadata: { name: "escape", namespace },
      spec: {
        resourceSelectors: [selecting(secrets, "plain")],
        targetCluster: { clusterNames: ["member1"] },
        overriders: { plaintext: [{ path: "/metadata/namespace", operator: "replace", value: "kube-system" }] },
      },
    });
    await hub.client.create<PropagationPolicy>(clusterPropagationPolicies, {
      metadata: { name: "secrets" },
      spec: { resourceSelectors: [{ apiVersion: "v1", kind: "Secret" }] },
    });
    match(await world.condition(clusterPropagationPolicies, "secrets", "Applied", "AppliedFailed"), /may not change/);
    const secretsOf = async (member: string) =>
      (await world.member(member).client.list(secrets)).items.map(({ metadata }) =>
        `${metadata?.namespace}/${metadata?.name}`
      );
    deepEqual([await secretsOf("member1"), await secretsOf("member2")], [[], ["default/plain"]]);
  });

  await t.step("an unsatisfiable policy reports the reason", async () => {
    await hub.apply(deployment("wide", 1));
    await world.policy("wide", {
      placement: { ...on("member1", "member9"), spreadConstraints: [{ spreadByField: "zone", minGroups: 2 }] },
    });
    equal(
      await world.condition(propagationPolicies, "wide", "Scheduled", "NoClusterFit"),
      "Deployment default/wide: The spread constraints ask for 2 groups by zone, and 1 can be had " +
        "(member2 does not match the cluster affinity; member9 is not a member)",
    );
  });

  await t.step("a member keeps a finished Job in spite of its TTL, so that it does not run again", async () => {
    const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "sauropod.dev/pause:1" }] } };
    const spec = { ttlSecondsAfterFinished: 30, template };
    await hub.client.create<Job>(jobs, { metadata: { name: "once", namespace }, spec });
    await world.policy("once", { resourceSelectors: [selecting(jobs, "once")] });
    await world.condition(resourceBindings, "once-job", "FullyApplied", "FullyAppliedSuccess");
    equal(getPath(await world.find("member1", jobs, "once"), "spec", "ttlSecondsAfterFinished"), undefined);
    await hub.client.delete(jobs, "once", namespace, { propagationPolicy: "Background" });
  });

  await t.step("an item that is added in a member to a list of the hub's is removed again", async () => {
    const subjects = [{ kind: "User", name: "a" }];
    const roleRef = { apiGroup: roleBindings.group, kind: "ClusterRole", name: "view" };
    await hub.client.create<RoleBinding>(roleBindings, { metadata: { name: "viewers", namespace }, roleRef, subjects });
    await world.policy("viewers", { resourceSelectors: [selecting(roleBindings, "viewers")] });
    await world.condition(resourceBindings, "viewers-rolebinding", "FullyApplied", "FullyAppliedSuccess");
    await world.change(roleBindings, "viewers", { subjects: [...subjects, { kind: "User", name: "b" }] }, first);
    await hub.clock.advance("2s");
    equal((await world.find<RoleBinding>("member1", roleBindings, "viewers"))?.subjects?.length, 1);
  });

  await t.step(
    "a policy for a namespace does not delete it, with a member's own objects, from the others",
    async () => {
      await hub.client.create(namespaces, { metadata: { name: "shop" } });
      await hub.until(async () => await world.find("member2", namespaces, "shop") !== undefined);
      await hub.client.create<PropagationPolicy>(clusterPropagationPolicies, {
        metadata: { name: "shop" },
        spec: { resourceSelectors: [selecting(namespaces, "shop")], placement: on("member1") },
      });
      await hub.clock.advance("3s");
      equal(getPath(await world.find("member2", namespaces, "shop"), "status", "phase"), "Active");
    },
  );

  await t.step("a policy for all ClusterRoles does not take over the built-in ones", async () => {
    await hub.client.create(clusterRoles, { metadata: { name: "own" } });
    const resourceSelectors = [{ apiVersion: "rbac.authorization.k8s.io/v1", kind: "ClusterRole" }];
    await hub.client.create<PropagationPolicy>(clusterPropagationPolicies, {
      metadata: { name: "roles" },
      spec: { resourceSelectors, conflictResolution: "Overwrite" },
    });
    await hub.clock.advance("2s");
    const { items } = await first.client.list(clusterRoles, { labelSelector: "karmada.io/managed" });
    // The hub's two roles for policies are not built into members, and do no harm there.
    deepEqual(items.map(({ metadata }) => metadata?.name).filter((name) => !name?.includes("federation")), ["own"]);
  });

  await t.step("a ResourceQuota on the hub lets templates be created", async () => {
    await hub.client.create<ResourceQuota>(resourceQuotas, {
      metadata: { name: "quota", namespace: "shop" },
      spec: { hard: { configmaps: "5" } },
    });
    await hub.clock.advance("1s");
    await hub.client.create(configMaps, { metadata: { name: "counted", namespace: "shop" } });
  });

  await t.step("namespaces need no policy, and a member that leaves keeps what it has", async () => {
    await hub.client.create(namespaces, { metadata: { name: "team" } });
    await hub.apply(deployment("stays", 2));
    await world.policy("stays", { placement: divided });
    await world.settles("stays", [1, 1]);
    await hub.client.delete(clusters, "member2");
    await world.settles("stays", [2, 1]);
    await hub.until(async () => (await hub.client.list(works, { namespace: "karmada-es-member2" })).items.length === 0);
    ok(await world.find("member2", namespaces, "team"));
  });
});
