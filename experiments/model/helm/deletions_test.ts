/** `tests/soak/deleted_claims_test.ts` compares such cases with Helm and Kubernetes's garbage collector. */
import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { objectsWithCharts } from "../../input/helm_sources.ts";
import { acceptSources } from "../../input/manifests.ts";
import { joined } from "../../input/sources.ts";
import { uncheckedInput } from "../../input/testing.ts";
import type { SourceObjects } from "../../input/types.ts";
import { contentsOf } from "../contents.ts";
import { releaseIn } from "./releases.ts";
import { withMetadata } from "./testing.ts";

const labels = { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": "shop" };
const annotations = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "default" };
const mounting = requesting(1, { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] });
const claimSpec = { accessModes: ["ReadWriteMany"], resources: { requests: { storage: "1Gi" } } };
const claim = objectOf("v1", "PersistentVolumeClaim", "data", { spec: claimSpec });
const web = workload("Deployment", "web", 1, requesting(1));
const db = workload("StatefulSet", "db", 1, requesting(1));
const named = ["persistentvolumeclaim/data"];

function installed(...objects: KubeObject[]): KubeObject[] {
  return objects.map((each) => withMetadata(each, { labels, annotations }));
}

function ownedBy(...owners: KubeObject[]): KubeObject {
  const ownerReferences = owners.map(({ kind = "", metadata: { name = "" } = {} }) => (
    { apiVersion: "apps/v1", kind, name, uid: name }
  ));
  return withMetadata(claim, { ownerReferences });
}

/** Returns the objects of the remarks with a code, for an upgrade to the output of `helm template`. */
async function objectsIn(
  code: string,
  cluster: readonly KubeObject[],
  output: readonly KubeObject[],
  own: Record<string, string> = labels,
): Promise<string[]> {
  const text = output.map((each) =>
    `---\n# Source: app/templates/all.yaml\n${
      JSON.stringify(withMetadata(each, { labels: each.metadata?.labels ?? own }))
    }\n`
  );
  const outcome = await benchOn([node("a"), ...cluster], (at) => ({ add: [`${at}/app.yaml`] }), {
    "app.yaml": text.join(""),
  });
  return answerIn(outcome).remarks.filter((each) => each.code === code).flatMap(({ objects }) => objects);
}

Deno.test("a pod loses a claim that it needs if Helm deletes all owners of that claim", async () => {
  const output = [workload("Deployment", "web", 1, mounting)];
  const needed = (present: KubeObject) => objectsIn("needed-object-deleted", [...installed(web, db), present], output);
  assert.deepEqual(await needed(ownedBy(db)), [...named, "deployment/web"]);
  assert.deepEqual(await needed(ownedBy(db, web)), []);
});

Deno.test("a claim that is a hook is named if the cluster has it", async () => {
  const output = [web, withMetadata(claim, { annotations: { "helm.sh/hook": "pre-upgrade" } })];
  assert.deepEqual(await objectsIn("hook-claim-deleted", [...installed(web), claim], output), named);
  assert.deepEqual(await objectsIn("hook-claim-deleted", installed(web), output), []);
  const withOwner = [web, withMetadata(db, { annotations: { "helm.sh/hook": "post-upgrade" } })];
  assert.deepEqual(await objectsIn("hook-claim-deleted", [...installed(web), db, ownedBy(db)], withOwner), named);
});

Deno.test("the labels of an older chart show its release, although all its workloads are renamed", async () => {
  const output = [workload("Deployment", "site", 1, requesting(1))];
  const deletedIn = (release: string) =>
    objectsIn("claim-deleted", installed(web, claim), output, { heritage: "Helm", release });
  assert.deepEqual(await deletedIn("shop"), named);
  assert.deepEqual(await deletedIn("other"), []);
});

Deno.test("an instance label shows the release, and an answer says so if no label does", async () => {
  const output = [workload("Deployment", "site", 1, requesting(1))];
  const cluster = installed(web, claim);
  const instance = { "app.kubernetes.io/instance": "shop" };
  assert.deepEqual(await objectsIn("claim-deleted", cluster, output, instance), named);
  assert.deepEqual(await objectsIn("release-unrecognized", cluster, output, instance), []);
  assert.deepEqual(await objectsIn("release-unrecognized", cluster, output, {}), named);
  assert.deepEqual(
    await objectsIn("release-unrecognized", cluster, output, { ...labels, "app.kubernetes.io/instance": "other" }),
    named,
  );
  assert.deepEqual(await objectsIn("release-unrecognized", cluster, [...output, claim], {}), []);
});

Deno.test("a label for another release's selector does not decide the release", async () => {
  const rules = objectOf("v1", "ConfigMap", "rules", { metadata: { labels: { release: "prometheus" } } });
  const output = [rules, workload("Deployment", "site", 1, requesting(1))];
  assert.deepEqual(await objectsIn("claim-deleted", installed(web, claim), output, { release: "shop" }), named);
});

Deno.test("an answer names the kind that a dump lacks if that hides whether a claim is deleted", async () => {
  const lacking = (...cluster: KubeObject[]) => objectsIn("volumes-partly-known", cluster, [web]);
  const mounted = [
    ...installed(workload("Deployment", "web", 1, mounting)),
    ...podsOf("Deployment", "web", ["a"], mounting),
  ];
  assert.deepEqual(await lacking(...mounted), ["PersistentVolumeClaim"]);
  assert.deepEqual(await lacking(...mounted, claim), []);
  assert.deepEqual(await lacking(...installed(web), ownedBy(db)), ["StatefulSet"]);
  assert.deepEqual(await lacking(...installed(web, db), ownedBy(db)), []);
});

Deno.test("Helm does not delete the ReplicaSet that a Deployment has left as an orphan", async () => {
  const deletedWith = (hash: Record<string, string>) => {
    const set = withMetadata(workload("ReplicaSet", "old", 1, requesting(1)), { annotations, labels: hash });
    const pods = podsOf("ReplicaSet", "old", ["a"], requesting(1));
    return objectsIn("deleted-keeps-room", [...installed(web), set, ...pods], [web]);
  };
  assert.deepEqual(await deletedWith({}), ["replicaset/old"]);
  assert.deepEqual(await deletedWith({ "pod-template-hash": "abc" }), []);
});

Deno.test("output whose release is in another namespace than its objects gets the warning of an unknown release", async () => {
  const elsewhere = { ...annotations, "meta.helm.sh/release-namespace": "releases" };
  const cluster = [web, claim].map((each) => withMetadata(each, { labels, annotations: elsewhere }));
  const output = [workload("Deployment", "site", 1, requesting(1))];
  assert.deepEqual(await objectsIn("release-unrecognized", cluster, output), named);
});

Deno.test("Helm deletes a claim that has moved from the chart to a file of its own", async () => {
  const files = {
    "app.yaml": `# Source: app/templates/all.yaml\n${JSON.stringify(withMetadata(web, { labels }))}`,
    "claim.yaml": [claim],
  };
  const add = (at: string) => ({ add: Object.keys(files).map((name) => `${at}/${name}`) });
  const { lostData = [] } = answerIn(await benchOn([node("a"), ...installed(web, claim)], add, files));
  assert.match(lostData.join(), /persistentvolumeclaim\/data/);
  const withBoth = { ...files, "app.yaml": `${files["app.yaml"]}\n---\n${JSON.stringify(claim)}` };
  assert.equal(answerIn(await benchOn([node("a"), ...installed(web, claim)], add, withBoth)).lostData, undefined);
});

Deno.test("neither a copied comment, a shared directory nor a hook keeps a claim in the chart", async () => {
  const cluster = installed(web, claim);
  const output = (...objects: KubeObject[]) =>
    objects.map((each) => `---\n# Source: app/templates/all.yaml\n${JSON.stringify(each)}\n`).join("");
  const chart = (...objects: KubeObject[]) => ({ ...objectsWithCharts("app", output(...objects)), isRendered: true });
  async function deletedBy(...parts: SourceObjects[]): Promise<string[]> {
    const sources = parts.map((read, i) => ({ name: `${i}`, text: "", read }));
    const input = await acceptSources(sources, ({ read }) => Promise.resolve(read), {}, { isUpgrade: true });
    return [...releaseIn(input, { releaseName: "shop" }, cluster, contentsOf(uncheckedInput(cluster))).deleted];
  }
  const copy = () => objectsWithCharts("claim.yaml", output(claim));
  const plain = () => objectsWithCharts("claim.yaml", JSON.stringify(claim));
  const hook = withMetadata(claim, { annotations: { "helm.sh/hook": "pre-upgrade" } });
  assert.deepEqual(await deletedBy(copy(), chart(web, claim)), []);
  assert.deepEqual(await deletedBy(copy(), chart(web)), named);
  assert.deepEqual(await deletedBy(chart(web, hook), plain()), named);
  assert.deepEqual(await deletedBy(joined([objectsWithCharts("all.yaml", output(web)), plain()], [])), named);
});

Deno.test("a claim that has moved to a file is doubted if Helm's output names no release", async () => {
  const files = {
    "app.yaml": `# Source: app/templates/all.yaml\n${JSON.stringify(workload("Deployment", "site", 1, requesting(1)))}`,
    "claim.yaml": [withMetadata(claim, { labels: { ...labels, "app.kubernetes.io/instance": "other" } })],
  };
  const add = (at: string) => ({ add: Object.keys(files).map((name) => `${at}/${name}`) });
  const outcome = await benchOn([node("a"), ...installed(web, claim)], add, files);
  assert.match(`${answerIn(outcome).lostData}`, /may delete these claims: persistentvolumeclaim\/data/);
  const kept = withMetadata(claim, { annotations: { ...annotations, "helm.sh/resource-policy": "keep" } });
  const withKept = { ...files, "claim.yaml": [kept] };
  assert.equal(answerIn(await benchOn([node("a"), ...installed(web), kept], add, withKept)).lostData, undefined);
});

Deno.test("a hook cannot mount a claim of Helm's output that has lost its comments", async () => {
  const metadata = { labels, annotations: { "helm.sh/hook": "pre-install" } };
  const files = {
    "a.yaml": `# Source: app/templates/all.yaml\n${JSON.stringify(withMetadata(web, { labels }))}`,
    "b.yaml": [withMetadata(claim, { labels }), objectOf("v1", "Pod", "migrate", { metadata, spec: mounting })],
  };
  const add = (at: string) => ({ add: Object.keys(files).map((name) => `${at}/${name}`) });
  const { remarks } = answerIn(await benchOn([node("a")], add, files));
  assert.ok(remarks.some(({ code }) => code === "needed-before-creation"));
});

Deno.test("the page of an answer says that losses of data can go unnoticed", async () => {
  const { html } = await benchOn([node("a")], (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": [web] });
  assert.match(html, /Not every loss of data is noticed/);
});

Deno.test("a hook neither hides the release nor keeps a claim", async () => {
  const hook = { "helm.sh/hook": "pre-upgrade" };
  const site = workload("Deployment", "site", 1, requesting(1));
  const unlabelled = objectOf("v1", "Pod", "check", {
    metadata: { labels: {}, annotations: hook },
    spec: requesting(1),
  });
  const cluster = installed(web, claim);
  assert.deepEqual(await objectsIn("claim-deleted", cluster, [site, unlabelled], { release: "shop" }), named);
  const output = [site, withMetadata(claim, { annotations: hook })];
  assert.deepEqual(await objectsIn("release-unrecognized", cluster, output, {}), named);
});

Deno.test("a StatefulSet that Helm creates anew as a hook is doubted if it has claims", async () => {
  const volumeClaimTemplates = [{ metadata: { name: "files" }, spec: claimSpec }];
  const withClaims = workload("StatefulSet", "db", 1, requesting(1), { volumeClaimTemplates });
  const doubted = (set: KubeObject, ...present: KubeObject[]) => {
    const hook = withMetadata(set, { annotations: { "helm.sh/hook": "post-upgrade" } });
    return objectsIn("stateful-hook-recreated", [...installed(web), ...present], [web, hook]);
  };
  assert.deepEqual(await doubted(withClaims, withClaims), ["statefulset/db"]);
  assert.deepEqual(await doubted(withClaims), []);
  assert.deepEqual(await doubted(db, db), []);
  const volumes = [{ name: "scratch", ephemeral: { volumeClaimTemplate: { spec: claimSpec } } }];
  const ephemeral = workload("StatefulSet", "db", 1, requesting(1, { volumes }));
  assert.deepEqual(await doubted(ephemeral, ephemeral), []);
});
