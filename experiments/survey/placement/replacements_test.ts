import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { must } from "../../../base/assert.ts";
import { node, objectOf } from "../../../tests/kit/objects.ts";
import { markFieldOrigins } from "../../input/field_origins.ts";
import { causes } from "../causes/mod.ts";
import { notJudged } from "../causes/not_judged.ts";
import { damagesOf } from "../damage.ts";
import { explain } from "../explain.ts";
import { unsafeRolloutsOf } from "../remedies/patch_rollouts.ts";
import { patchOf } from "../remedies/remedies.ts";
import {
  app,
  type AppShape,
  budget,
  disk,
  Fixture,
  fixture,
  inputOf,
  lossOf,
  type Objects,
  service,
  withDisk,
} from "../testing.ts";
import { ClusterAtRest } from "./model.ts";

/** Drains n0, and returns a line with the severity, cause and advice of each weakness. */
async function drained(...objects: Objects): Promise<string> {
  const input = await inputOf(objects);
  const contents = must(input.contents, "the dump has pods");
  // The builders drop UIDs, and a controller without one counts as a stand-in whose template is ignored.
  for (const { kind, metadata = {} } of contents.objects) if (kind === "StatefulSet") metadata.uid = "uid-web";
  const web = new Fixture(input, await ClusterAtRest.create(input, contents, { seed: 1 }));
  return Object.values(await web.place(lossOf("drain"))).flatMap(damagesOf)
    .flatMap((each) => explain(each, web.scene, causes))
    .map(({ severity, cause, remedy }) => `${severity} ${cause}: ${remedy.advice}`).join("\n");
}

function withMetadata(object: KubeObject, metadata: object): KubeObject {
  return { ...object, metadata: { ...object.metadata, ...metadata } };
}

/** Returns a StatefulSet with one shape and its pods with another. An edit has raised their generation above 1. */
function differing(template: AppShape, pods: AppShape, generation: number): KubeObject[] {
  const kind = "StatefulSet";
  return [
    ...app({ kind, ...template }).slice(0, 1),
    ...app({ kind, ...pods }).slice(1).map((pod) => withMetadata(pod, { generation })),
  ];
}

/** Gives each pod the managed fields of its creation and of a later edit, as the reader of a dump keeps them. */
function editedBy(manager: string, fieldsV1: object, objects: readonly KubeObject[]): KubeObject[] {
  const creation = { manager: "kube-controller-manager", fieldsV1: { "f:spec": { "f:dnsPolicy": {} } } };
  const managedFields = [creation, { manager, fieldsV1 }];
  const edited = objects.map((each) => each.kind === "Pod" ? withMetadata(each, { managedFields }) : each);
  edited.forEach(markFieldOrigins);
  return edited;
}

const resize = {
  "f:spec": { "f:containers": { 'k:{"name":"c"}': { "f:resources": { "f:requests": { "f:cpu": {} } } } } },
};

/** Returns a StatefulSet with two old pods on n0, an old one on n1, and an updated one on n2. */
function inRollout({ unready = 0, partition = 0 }, shape: AppShape = {}): KubeObject[] {
  const spec = { updateStrategy: { rollingUpdate: { partition } } };
  return app({ kind: "StatefulSet", on: ["n0", "n0", "n1", "n2"], unready, spec, ...shape }).map((each) => {
    const revision = each.metadata?.name === "web-3" ? "new" : "old";
    return each.kind === "Pod"
      ? withMetadata(each, { labels: { ...each.metadata?.labels, "controller-revision-hash": revision } })
      : { ...each, status: { currentRevision: "old", updateRevision: "new" } };
  });
}

Deno.test("a replacement stays unready if it gets a revision of which no pod is ready", async () => {
  const keepsTwo = budget({ minAvailable: 2 });
  const stuck = await drained(inRollout({ unready: 1 }), keepsTwo);
  assert.match(stuck, /error budget blocks/);
  assert.match(stuck, /never replaced: Finish its rollout/);
  assert.equal(await drained(inRollout({ unready: 1, partition: 3 }), keepsTwo), "");
  assert.equal(await drained(inRollout({}), keepsTwo), "");
});

Deno.test("the replacement of a pod that was shrunk in place needs the template's requests", async () => {
  const nodes = [node("n0"), node("n1")];
  assert.match(await drained(nodes, differing({ cpu: 7 }, { cpu: 2 }, 2)), /error no room/);
  assert.equal(await drained(nodes, differing({ cpu: 6 }, { cpu: 2 }, 2)), "");
  assert.equal(await drained(nodes, differing({ cpu: 7 }, { cpu: 2 }, 1)), "");
});

Deno.test("a replacement loses a toleration that was added after the pod's creation", async () => {
  const taints = [{ key: "dedicated", effect: "NoSchedule" }];
  const nodes = [node("n0"), node("n1", { spec: { taints } })];
  const tolerant = { pod: { tolerations: taints } };
  assert.match(await drained(nodes, differing({}, tolerant, 2)), /no room/);
  assert.equal(await drained(nodes, differing(tolerant, tolerant, 2)), "");
  assert.equal(await drained(nodes, differing({}, tolerant, 1)), "");
  const ofOtherValue = { pod: { tolerations: [{ key: "dedicated", value: "other" }] } };
  assert.match(await drained(nodes, differing(ofOtherValue, tolerant, 2)), /no room/);
  const addition = { "f:spec": { "f:tolerations": {} } };
  assert.match(await drained(nodes, editedBy("script", addition, differing({}, tolerant, 0))), /no room/);
  assert.equal(await drained(nodes, editedBy("script", resize, differing({}, tolerant, 2))), "");
});

Deno.test("a replacement keeps a larger size that a program gave its pod, and not one from kubectl", async () => {
  const nodes = [node("n0"), node("n1")];
  const enlarged = differing({ cpu: 1 }, { cpu: 5 }, 2);
  assert.equal(await drained(nodes, editedBy("kubectl-patch", resize, enlarged)), "");
  assert.match(await drained(nodes, editedBy("vpa-updater", resize, enlarged)), /error no room/);
});

Deno.test("budgets and Services miss a replacement that lacks a label from kubectl", async () => {
  const labels = { live: "true" };
  const on = ["n0", "n0", "n1"];
  const labelledBy = (manager: string) =>
    editedBy(manager, { "f:metadata": { "f:labels": { "f:live": {} } } }, differing({ on }, { on, labels }, 1));
  const rules = [budget({ maxUnavailable: 1, selector: { matchLabels: labels } }), service({ selector: labels })];
  const text = await drained(labelledBy("kubectl-label"), rules);
  assert.match(text, /error budget blocks/);
  assert.match(text, /error label not in template/);
  assert.doesNotMatch(await drained(labelledBy("operator"), rules), /error/);
});

Deno.test("a Service loses for good the pods that were labelled with kubectl, unless a sidecar has run that", async () => {
  const labels = { role: "active" };
  const withActivePods = (image: string) => {
    const shape = { kind: "StatefulSet", on: ["n0", "n1", "n2"], container: { image } };
    const active = editedBy(
      "kubectl-label",
      { "f:metadata": { "f:labels": { "f:role": {} } } },
      app({ ...shape, labels }),
    );
    return drained(app(shape).toSpliced(1, 2, ...active.slice(1, 3)), service({ selector: labels }));
  };
  assert.match(await withActivePods("redis"), /^error label not in template/);
  assert.match(await withActivePods("example.com/kubectl:1"), /^warning label not in template/);
});

Deno.test("a Service misses the replacements of pods whose new template lacks its label", async () => {
  const labels = { version: "1" };
  const outdated = [...inRollout({}).slice(0, 1), ...inRollout({}, { labels }).slice(1, 4)];
  assert.match(await drained(outdated, service({ selector: labels })), /error label not in template/);
});

Deno.test("a pod's finalizer and its toleration of unknown origin are listed assumptions", async () => {
  const pods = app({ pod: { tolerations: [{ key: "dedicated", operator: "Exists" }] } }).slice(1);
  const finalizers = ["example.com/hold"];
  const { contents } = await inputOf([app().slice(0, 1), pods.map((each) => withMetadata(each, { finalizers }))]);
  const fields = new Set(contents?.assumptions.map(({ field }) => field));
  assert.ok(fields.isSupersetOf(new Set(["metadata.finalizers", "spec.tolerations"])));
});

Deno.test("without rollingUpdate, an ordinal below the number of remaining old pods keeps its revision", async () => {
  const spec = { podManagementPolicy: "Parallel", updateStrategy: { type: "RollingUpdate" } };
  const on = (...nodes: string[]) => drained(inRollout({ unready: 1 }, { spec, on: [...nodes, "n2"] }));
  assert.equal(await on("n1", "n0", "n1"), "");
  assert.match(await on("n1", "n1", "n0"), /Finish its rollout/);
  assert.match(await on("n0", "n0", "n1"), /Finish its rollout/);
});

Deno.test("a budget that waits for a pod that admission refuses does not call for another node", async () => {
  const web = [...app({ on: ["n0", "n0", "n1"], pod: { serviceAccountName: "web", hostPID: true } }), budget()];
  const accounts = (...names: string[]) => names.map((name) => objectOf("v1", "ServiceAccount", name));
  const namespace = (level: string) =>
    withMetadata(objectOf("v1", "Namespace", "default"), { labels: { "pod-security.kubernetes.io/enforce": level } });
  for (const rule of [accounts("default"), namespace("baseline")]) {
    const text = await drained(web, rule);
    assert.match(text, /error never replaced/);
    assert.match(text, /error budget blocks/);
    assert.doesNotMatch(text, /Add a node/);
  }
  assert.equal(await drained(web, accounts("default", "web"), namespace("privileged")), "");
});

Deno.test("a pod that returns to the drained node is a warning", async () => {
  const pinned = differing({ on: ["n0"], pod: { nodeName: "n0" } }, { on: ["n0"] }, 1);
  assert.match(await drained(pinned), /warning step fails: Remove its nodeName/);
  const nodes = [node("n0"), node("n1", { cpu: 1 })];
  const tolerant = app({ pod: { tolerations: [{ operator: "Exists" }] } });
  assert.match(await drained(nodes, tolerant), /warning step fails: Narrow the toleration/);
  assert.doesNotMatch(await drained(nodes, app()), /step fails/);
});

Deno.test("a pod whose claim is being deleted is never replaced", async () => {
  const deleted = disk("ReadWriteMany").map((each) =>
    each.kind === "PersistentVolume" ? each : withMetadata(each, { deletionTimestamp: "2026-01-01T00:00:00Z" })
  );
  assert.match(await drained(app(withDisk), deleted), /^error never replaced: Save the data.*$/);
  assert.equal(await drained(app(withDisk), disk("ReadWriteMany")), "");
});

Deno.test("a StatefulSet replaces a pod on a hung node only if that has no grace period", async () => {
  const ending = async (terminationGracePeriodSeconds: number) => {
    const { web } = await (await fixture([app({ kind: "StatefulSet", pod: { terminationGracePeriodSeconds } })]))
      .place();
    return [web?.after, web?.obstacle?.kind];
  };
  assert.deepEqual(await ending(0), [2, undefined]);
  assert.deepEqual(await ending(1), [1, "terminating"]);
});

Deno.test("a hung node loses the disk of a pod that has no grace period", async () => {
  const readyAfter = async (terminationGracePeriodSeconds: number) => {
    const web = app({ on: ["n0"], pod: { ...withDisk.pod, terminationGracePeriodSeconds } });
    return (await (await fixture([web, disk()])).place()).web?.after;
  };
  assert.deepEqual([await readyAfter(0), await readyAfter(1)], [1, 0]);
});

Deno.test("a budget of some pods gets a warning if their template lacks its label", async () => {
  const on = ["n0", "n1", "n2"];
  const matchLabels = { role: "active" };
  const pods = app({ on }).toSpliced(1, 2, ...app({ on, labels: matchLabels }).slice(1, 3));
  assert.match(await drained(pods, budget({ minAvailable: 1, selector: { matchLabels } })), /^warning label not in/);
});

Deno.test("a workload is not judged if its pods were given other images than its template has", async () => {
  const image = { "f:spec": { "f:containers": { 'k:{"name":"app"}': { "f:image": {} } } } };
  const other = { container: { image: "app:other" } };
  const doubtsOf = async (objects: KubeObject[]) => (await fixture([objects])).atRest(notJudged);
  assert.match(await doubtsOf(editedBy("kubectl-set", image, differing({}, other, 0))), /^warning .*image/);
  assert.equal(await doubtsOf(editedBy("kubectl-set", image, differing({}, {}, 2))), "");
  assert.equal(await doubtsOf(editedBy("kubectl-patch", resize, differing({}, other, 2))), "");
  const web = await fixture([differing({}, other, 2)]);
  assert.match(web.atRest(notJudged), /^warning .*image/);
  const reasons = await unsafeRolloutsOf(web.model, [patchOf(web.workload, { spec: { template: {} } })]);
  assert.match(reasons.get(web.workload.name) ?? "", /image/);
});
