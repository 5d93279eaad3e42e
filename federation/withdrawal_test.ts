import { deepStrictEqual as deepEqual, rejects } from "node:assert/strict";
import type { KubeObject, ObjectMeta } from "../api/meta.ts";
import { configMaps, type ResourceInfo } from "../api/resources.ts";
import { errorFromBody } from "../api/status.ts";
import type { BindingWriter } from "./binding_writer.ts";
import { bindingFinalizer, executionNamespace, templateUidAnnotation } from "./core/names.ts";
import type { Hub } from "./hub.ts";
import type { OwnWrites } from "./own_writes.ts";
import { resourceBindings } from "./resources.ts";
import type { ResourceBinding, Work } from "./types.ts";
import { Withdrawal } from "./withdrawal.ts";
import { WorkWriter } from "./work_writer.ts";

const owner = (uid: string) => ({ apiVersion: "v1", kind: "Any", name: "any", uid });

/** Builds the binding of the template with this UID. Without `more`, it can tell a deletion from an orphaning. */
function binding(uid: string, more: ObjectMeta = {}): ResourceBinding {
  const metadata = {
    name: uid,
    uid: `binding of ${uid}`,
    ownerReferences: [owner(uid)],
    finalizers: [bindingFinalizer],
  };
  return { metadata: { ...metadata, ...more }, spec: { resource: owner(uid) } };
}

const orphaned = { ownerReferences: [] };
const terminating = { uid: "team", deletionTimestamp: "2026-01-01T00:00:00Z" };

/** The hub's API and caches after the ConfigMap `team/settings`, with the UID `old`, has left the cache. */
interface HubState {
  /** The template's binding in the cache, and by default in the API. */
  readonly cached?: ResourceBinding | null;
  readonly live?: ResourceBinding;
  readonly template?: KubeObject | Error;
  readonly sawDeleted?: boolean;
  readonly namespace?: ObjectMeta;
  readonly namespaceBinding?: ResourceBinding;
  readonly preserves?: boolean;
  readonly clusterUid?: string;
  readonly failsWrites?: boolean;
}

/** Runs a withdrawal, and appends to `actions` what happens to the member's copy and to the binding, in order. */
async function withdraw(state: HubState, actions: string[] = []): Promise<string[]> {
  const { cached = binding("old"), live = cached, template, namespace = { uid: "team" }, namespaceBinding } = state;
  const write = async (action: string) => {
    if (state.failsWrites) throw errorFromBody(503, undefined);
    actions.push(action);
  };
  const client = {
    list: async () => template instanceof Error ? Promise.reject(template) : { items: template ? [template] : [] },
    get: async ({ kind }: ResourceInfo, name: string) =>
      kind === "Namespace" ? { metadata: namespace } : (name === "team" ? namespaceBinding : live) ??
        Promise.reject(errorFromBody(404, undefined)),
    update: (_: ResourceInfo, { spec }: Work) => write(spec.preserveResourcesOnDeletion ? "release" : "delete"),
    delete: () => write("forget"),
  };
  const hub = {
    client,
    templates: { watch: () => ({ kind: { info: configMaps } }), sawDeleted: () => state.sawDeleted === true },
    bindings: {
      info: () => resourceBindings,
      byIndex: (index: string) => index === "template" && namespaceBinding ? [namespaceBinding] : [],
    },
    policies: { get: () => ({ spec: { preserveResourcesOnDeletion: state.preserves } }) },
    members: { get: () => ({ cluster: { metadata: { uid: state.clusterUid ?? "member" } } }) },
  } as unknown as Hub;
  const manifest = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { annotations: { [templateUidAnnotation]: "old" } },
  };
  const work: Work = {
    metadata: { namespace: executionNamespace("member"), ownerReferences: [owner("member")] },
    spec: { resource: "configmaps", workload: { manifests: [manifest] } },
  };
  const bindings = { drop: async () => void actions.push("drop binding") } as unknown as BindingWriter;
  const works = new WorkWriter(hub, { note() {} } as unknown as OwnWrites);
  const stale = { key: "/ConfigMap/team/settings", bindings: cached === null ? [] : [cached], works: [work] };
  await new Withdrawal(hub, bindings, works).run(stale);
  return actions;
}

Deno.test("an object propagated to a member cluster is deleted there once the deletion of its source object is confirmed", async () => {
  deepEqual(await withdraw({}), ["delete", "drop binding"]);
  deepEqual(await withdraw({ template: { metadata: { uid: "new" } } }), ["delete", "drop binding"]);
  deepEqual(await withdraw({ cached: null, sawDeleted: true }), ["delete"]);
  deepEqual(await withdraw({ namespace: terminating, namespaceBinding: binding("team") }), ["delete", "drop binding"]);
});

Deno.test("a propagated object is not deleted if its source object is only missing from the cache, or cannot be read", async () => {
  deepEqual(await withdraw({ template: { metadata: { uid: "old" } } }), []);
  const actions: string[] = [];
  await rejects(withdraw({ template: errorFromBody(503, undefined) }, actions));
  deepEqual(actions, []);
});

Deno.test("a propagated object stays in the member cluster, unmanaged, if its source was orphaned or its policy preserves it", async () => {
  const states: HubState[] = [
    { live: binding("old", orphaned) },
    { namespace: { ...terminating, finalizers: ["orphan"] }, sawDeleted: true },
    { namespace: terminating, namespaceBinding: binding("team", orphaned) },
    { preserves: true },
  ];
  for (const state of states) deepEqual(await withdraw(state), ["release", "drop binding"], JSON.stringify(state));
});

Deno.test("a propagated object is left untouched if no deletion of its source is recorded, or the member cluster was replaced", async () => {
  const states: HubState[] = [
    { cached: null },
    { cached: binding("old", { finalizers: [] }) },
    { live: binding("old", { uid: "another binding" }) },
    { namespace: terminating },
    { clusterUid: "joined again" },
  ];
  for (const state of states) deepEqual((await withdraw(state))[0], "forget", JSON.stringify(state));
});

Deno.test("if removing a propagated object from a member cluster fails, its ResourceBinding is kept for the retry", async () => {
  const actions: string[] = [];
  await rejects(withdraw({ failsWrites: true }, actions));
  deepEqual(actions, []);
});
