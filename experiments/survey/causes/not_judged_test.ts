import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { type Remark, remarkOn } from "../../model/remark.ts";
import { sightingsOf } from "../findings.ts";
import { app, asManifests, examined, fixture, quotaOn } from "../testing.ts";
import { notJudged, unjudgeableOf } from "./not_judged.ts";

Deno.test("notJudged warns of a custom resource of manifests, with the command that would judge it", async () => {
  const release = objectOf("helm.toolkit.fluxcd.io/v2", "HelmRelease", "shop");
  assert.match((await fixture([app(), release], asManifests)).atRest(notJudged), /^warning helmrelease.*helm template/);
  assert.match(
    (await fixture([app(), objectOf("example.com/v1", "Database", "db")], asManifests)).atRest(notJudged),
    /Once it is installed.*--kubeconfig/,
  );
  assert.equal((await fixture([app(), release])).atRest(notJudged), "");
});

Deno.test("notJudged warns of running pods that the model cannot place", async () => {
  const web = await fixture([app({ pod: { resourceClaims: [{ name: "gpu", resourceClaimName: "gpu" }] } })]);
  assert.match(web.atRest(notJudged), /^warning deployment.*claims of devices/);
});

Deno.test("notJudged warns of a RuntimeClass that may have been deleted", async () => {
  const web = app({ pod: { runtimeClassName: "gvisor" } });
  assert.match((await fixture([web])).atRest(notJudged), /^warning deployment.*RuntimeClass gvisor/);
  const listed = objectOf("node.k8s.io/v1", "RuntimeClass", "gvisor", { handler: "runsc" });
  assert.equal((await fixture([web, listed])).atRest(notJudged), "");
});

Deno.test("a doubt about replacements is reported although only drains are selected", async () => {
  const { examination, options } = await examined([app({ pod: { runtimeClassName: "gvisor" } })], ["drain"]);
  assert.deepEqual(sightingsOf(examination, options.selection).map(({ weakness }) => weakness.cause), [notJudged.name]);
});

Deno.test("notJudged warns of a default limit that a quota demands, if its LimitRange may have been deleted", async () => {
  const annotations = { "kubernetes.io/limit-ranger": "LimitRanger plugin set: cpu limit for container c" };
  const pods = app({ annotations, container: { resources: { limits: { cpu: "1" } } } }).slice(1);
  const web = [...app().slice(0, 1), ...pods, quotaOn("limits.cpu", 9, 2)];
  assert.match(
    (await fixture([web])).atRest(notJudged),
    /^warning deployment.*a LimitRange that has changed or is gone/,
  );
  const range = objectOf("v1", "LimitRange", "l", { spec: { limits: [{ type: "Container", default: { cpu: "1" } }] } });
  assert.equal((await fixture([web, range])).atRest(notJudged), "");
});

Deno.test("notJudged warns of LimitRanges with different defaults, in a cluster and in manifests", async () => {
  const ranges = (...all: string[]) =>
    all.map((memory, i) =>
      objectOf("v1", "LimitRange", `l${i}`, { spec: { limits: [{ type: "Container", defaultRequest: { memory } }] } })
    );
  const conflict = /^warning deployment.*different defaults/;
  assert.match((await fixture([app(), ranges("1Gi", "2Gi")])).atRest(notJudged), conflict);
  assert.match((await fixture([app(), ranges("1Gi", "2Gi")], asManifests)).atRest(notJudged), conflict);
  assert.equal((await fixture([app(), ranges("1Gi", "1Gi")])).atRest(notJudged), "");
});

Deno.test("notJudged warns of an update whose pods have injected containers, if a quota or LimitRange may refuse those", async () => {
  const [before = {}, ...plain] = app();
  const proxy = {
    name: "proxy",
    image: "proxy",
    restartPolicy: "Always",
    resources: { requests: { cpu: "2" } },
  } as const;
  const injected = app({ pod: { initContainers: [proxy] } }).slice(1);
  async function doubtOf(pods: readonly KubeObject[], ...rules: KubeObject[]): Promise<string> {
    const { scene } = await fixture([app(), rules], asManifests);
    const update = {
      before,
      pods,
      kept: [],
      unsure: [],
      unchangedTemplate: undefined,
      hadPods: true,
      unreadyHosts: [],
    };
    return unjudgeableOf({ ...scene.subject, updates: new Map([["deployment/web", update]]) })[0]?.explanation ?? "";
  }
  const maximum = (cpu: string) =>
    objectOf("v1", "LimitRange", "l", { spec: { limits: [{ type: "Container", max: { cpu }, default: { cpu } }] } });
  assert.match(await doubtOf(injected, quotaOn("requests.cpu", 8, 6)), /injects \(proxy\)/);
  assert.equal(await doubtOf(injected, quotaOn("requests.cpu", 9, 6)), "");
  assert.equal(await doubtOf(injected, quotaOn("pods", 2, 2)), "");
  assert.match(await doubtOf(injected, maximum("1")), /injects/);
  assert.equal(await doubtOf(injected, maximum("2")), "");
  assert.equal(await doubtOf(plain, quotaOn("requests.cpu", 6, 6)), "");
});

Deno.test("notJudged warns of different defaults that only an injected container takes", async () => {
  const ranges = ["4", "500m"].map((cpu) =>
    objectOf("v1", "LimitRange", `l${cpu}`, { spec: { limits: [{ type: "Container", default: { cpu } }] } })
  );
  const own = { name: "app", image: "app", resources: { limits: { cpu: "1" } } };
  const proxy = { name: "proxy", image: "proxy", resources: { requests: { cpu: "1" }, limits: { cpu: "4" } } };
  const annotations = { "kubernetes.io/limit-ranger": "LimitRanger plugin set: cpu limit for container proxy" };
  const [web = {}] = app({ pod: { containers: [own] } });
  const pods = app({ pod: { containers: [own, proxy] } }).slice(1)
    .map((pod) => ({ ...pod, metadata: { ...pod.metadata, annotations } }));
  assert.match((await fixture([[web, ...pods], ranges])).atRest(notJudged), /different defaults/);
});

Deno.test("notJudged adds up the injected containers of all updated workloads under one quota", async () => {
  const proxy = { name: "proxy", image: "proxy", resources: { requests: { cpu: "1" } } };
  const own = requesting(1);
  async function doubtsWith(hard: number): Promise<number> {
    const names = ["a", "b"];
    const manifests = names.flatMap((name) => app({ name, on: ["n0", "n0", "n1", "n1"] }));
    const { scene } = await fixture([manifests, [quotaOn("requests.cpu", hard, 8)]], asManifests);
    const updates = new Map(names.map((name) => [`deployment/${name}`, {
      before: workload("Deployment", name, 2, own),
      pods: podsOf("Deployment", name, ["n0", "n1"], { containers: [...own.containers, proxy] }),
      kept: [],
      unsure: [],
      unchangedTemplate: undefined,
      hadPods: true,
      unreadyHosts: [],
    }]));
    return unjudgeableOf({ ...scene.subject, updates }).length;
  }
  assert.deepEqual([await doubtsWith(15), await doubtsWith(18)], [2, 0]);
});

Deno.test("notJudged warns of an update of which the model does not know what a webhook makes", async () => {
  const { scene } = await fixture([app()], asManifests);
  const countWith = (remarks: Remark[]) => unjudgeableOf({ ...scene.subject, remarks }).length;
  assert.equal(countWith(remarkOn("injection-of-fields", ["deployment/web"])), 1);
  assert.equal(countWith(remarkOn("injection-copied", ["deployment/web"])), 0);
});
