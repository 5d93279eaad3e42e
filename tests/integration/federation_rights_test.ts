import assert from "node:assert/strict";
import type { Secret } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { clusterRoleBindings, clusterRoles, type ResourceInfo, secrets, serviceAccounts } from "../../api/resources.ts";
import { start } from "../../apiserver/testing.ts";
import { createRestClient, type RestClient } from "../../client/mod.ts";
import { selectPolicy } from "../../federation/core/select.ts";
import { hubManifests } from "../../federation/definitions/mod.ts";
import * as federation from "../../federation/mod.ts";
import { loadParser } from "../../api/cel/parse.ts";
import { loadRegexEngine } from "../../api/cel/patterns.ts";
import { inProcess } from "./in_process.ts";

const namespace = "default";
const { propagationPolicies, clusterPropagationPolicies, overridePolicies, resourceBindings, works } = federation;
const lacking = (resource: string) => new RegExp(`rights that its author lacks: .* resource "${resource}"`);
const deployment = { apiVersion: "apps/v1", kind: "Deployment" };
const quota = { apiVersion: "v1", kind: "ResourceQuota" };

Deno.test("a multi-cluster federation's control plane does not let a user escalate privileges through its controllers", async (t) => {
  await Promise.all([loadParser(), loadRegexEngine()]);
  await using server = await start({ config: { isHub: true } });
  const options = { encoding: "json", userAgent: "test" } as const;
  const admin = createRestClient(inProcess(server), options);
  for (const [info, object] of hubManifests()) await admin.create(info, object);

  /** A user who may do everything with the federation's kinds but Clusters, and with these resources of any group. */
  async function user(name: string, ...resources: string[]): Promise<RestClient> {
    const rules = [
      {
        apiGroups: ["*"],
        resources,
        verbs: ["get", "list", "watch", "create", "update", "patch", "delete", "impersonate"],
      },
      { apiGroups: ["work.karmada.io", "apps.karmada.io"], resources: ["*"], verbs: ["*"] },
      { apiGroups: ["policy.karmada.io"], resources: ["propagationpolicies", "overridepolicies"], verbs: ["*"] },
    ];
    await admin.create(clusterRoles, { metadata: { name }, rules });
    await admin.create(clusterRoleBindings, {
      metadata: { name },
      roleRef: { apiGroup: clusterRoles.group, kind: "ClusterRole", name },
      subjects: [{ kind: "User", name }],
    });
    await server.time.advance(200);
    return createRestClient(inProcess(server, { commonName: name, organizations: [] }), options);
  }
  let count = 0;
  const write = (client: RestClient, info: ResourceInfo, spec: object, annotations = {}) =>
    client.create<KubeObject & { spec: object }>(info, {
      metadata: { name: `object-${count++}`, annotations, ...(info.namespaced && { namespace }) },
      spec,
    });
  const dev = await user("dev", "deployments", "rolebindings");

  await t.step("a policy selects and propagates only kinds that its author may write", async () => {
    await write(dev, propagationPolicies, { resourceSelectors: [deployment], suspension: { dispatching: true } });
    await assert.rejects(
      write(dev, propagationPolicies, { resourceSelectors: [deployment, quota] }),
      lacking("resourcequotas"),
    );
    await assert.rejects(
      write(dev, propagationPolicies, { resourceSelectors: [deployment], propagateDeps: true }),
      lacking("configmaps"),
    );
    const disguised = { apiVersion: "rbac.authorization.k8s.io/apps/v1", kind: "Role" };
    await assert.rejects(write(dev, propagationPolicies, { resourceSelectors: [disguised] }), lacking("roles"));
    const later = { apiVersion: "example.com/v1", kind: "DefinedLater" };
    await assert.rejects(write(dev, propagationPolicies, { resourceSelectors: [later] }), lacking("\\*"));
    const operator = await user("operator", "deployments", "clusterpropagationpolicies");
    await write(operator, clusterPropagationPolicies, { resourceSelectors: [deployment] });
    await assert.rejects(
      write(operator, clusterPropagationPolicies, { resourceSelectors: [{ apiVersion: "v1", kind: "Namespace" }] }),
      lacking("namespaces"),
    );
  });

  await t.step("a policy for other kinds cannot be suspended, narrowed, given an owner or deleted", async () => {
    const { metadata: { name = "" } = {} } = await write(admin, propagationPolicies, { resourceSelectors: [quota] });
    const patches = [
      { spec: { suspension: { dispatching: true } } },
      { spec: { resourceSelectors: [deployment] } },
      { metadata: { ownerReferences: [{ apiVersion: "v1", kind: "Pod", name: "gone", uid: "gone" }] } },
    ];
    for (const patch of patches) {
      await assert.rejects(
        dev.patch(propagationPolicies, { namespace, name }, "merge", patch),
        lacking("resourcequotas"),
      );
    }
    await assert.rejects(dev.delete(propagationPolicies, name, namespace), lacking("resourcequotas"));
    await assert.rejects(dev.deleteCollection(propagationPolicies, { namespace }), lacking("resourcequotas"));
  });

  await t.step("only an author who may change ClusterPropagationPolicies preempts them", async () => {
    const template = { ...deployment, metadata: { namespace, name: "web" } };
    const holder = { metadata: { name: "all" }, spec: { resourceSelectors: [deployment] } };
    const binding = { metadata: { annotations: { "clusterpropagationpolicy.karmada.io/name": "all" } } };
    const preempts = (policy: object) =>
      selectPolicy(template, [holder, policy as federation.PropagationPolicy], binding) === policy;
    const spec = { resourceSelectors: [deployment], preemption: "Always" };
    assert.equal(preempts(await write(admin, propagationPolicies, spec)), true);
    const own = await write(dev, propagationPolicies, spec);
    assert.equal(preempts(own), false);
    const target = { namespace, name: own.metadata?.name ?? "" };
    assert.equal(
      preempts(await dev.patch(propagationPolicies, target, "merge", { metadata: { annotations: null } })),
      false,
    );
  });

  await t.step("overrides, bindings, Works and rebalancers are authorized against their author too", async () => {
    await write(dev, overridePolicies, { resourceSelectors: [deployment] });
    await assert.rejects(write(dev, overridePolicies, {}), lacking("\\*"));
    const roleBinding = { apiVersion: "rbac.authorization.k8s.io/v1", kind: "RoleBinding" };
    await assert.rejects(write(dev, overridePolicies, { resourceSelectors: [roleBinding] }), /cannot escalate/);
    await assert.rejects(
      write(dev, resourceBindings, { resource: { ...quota, name: "q" } }),
      lacking("resourcequotas"),
    );
    const listing = { "resourcebinding.karmada.io/dependencies": '["/ResourceQuota/default/q"]' };
    await assert.rejects(
      write(dev, resourceBindings, { resource: { ...deployment, name: "d" } }, listing),
      lacking("configmaps"),
    );
    await assert.rejects(
      write(dev, works, { workload: { manifests: [deployment] }, resource: "deployments" }),
      lacking("\\*"),
    );
    await assert.rejects(
      write(dev, federation.workloadRebalancers, { workloads: [{ ...quota, namespace, name: "q" }] }),
      lacking("resourcequotas"),
    );
  });

  await t.step(
    "the right to read every Secret reaches neither the members' credentials nor the controllers' accounts",
    async () => {
      const editor = await user("editor", "secrets", "serviceaccounts", "serviceaccounts/token");
      const metadata = { namespace: federation.credentialsNamespace, name: "member" };
      await admin.create<Secret>(secrets, { metadata, stringData: { token: "secret" } });
      await admin.create(secrets, { metadata: { namespace, name: "member" } });
      const refusal = /needs the right to update clusters/;
      await assert.rejects(editor.get(secrets, metadata.name, metadata.namespace), refusal);
      await assert.rejects(editor.list(secrets, { namespace: metadata.namespace }), refusal);
      await assert.rejects(editor.patch(secrets, metadata, "merge", {}), refusal);
      await assert.rejects(editor.delete(secrets, metadata.name, metadata.namespace), refusal);
      const listed = async (client: RestClient, fieldSelector = "") =>
        (await client.list(secrets, { fieldSelector })).items.map((each) => each.metadata?.namespace);
      assert.deepEqual(await listed(admin), [namespace, metadata.namespace]);
      assert.deepEqual(await listed(editor), [namespace]);
      assert.deepEqual(await listed(editor, "metadata.name=member"), [namespace]);
      assert.deepEqual(await listed(editor, `metadata.namespace=${metadata.namespace}`), []);
      await admin.create(secrets, { metadata: { namespace: "kube-public", name: "last" } });
      for await (const { object } of editor.watch(secrets, {})) {
        assert.notEqual((object as KubeObject).metadata?.namespace, metadata.namespace);
        if ((object as KubeObject).metadata?.name === "last") break;
      }

      const collector = { namespace: "kube-system", name: "generic-garbage-collector" };
      await assert.rejects(
        editor.createSubresource(serviceAccounts, { ...collector, subresource: "token" }, {}),
        refusal,
      );
      const headers = { "impersonate-user": `system:serviceaccount:${collector.namespace}:${collector.name}` };
      assert.equal(
        (await server.get("/api/v1/secrets", { as: { commonName: "editor", organizations: [] }, headers })).code,
        403,
      );
    },
  );
});
