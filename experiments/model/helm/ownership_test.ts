import { deepStrictEqual as equal } from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { objectOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { ownershipRemarks } from "./ownership.ts";
import type { Release } from "./releases.ts";
import { asHook, releaseWith, withMetadata } from "./testing.ts";

const settings = objectOf("v1", "ConfigMap", "a", { metadata: { namespace: "prod" } });
const definition = objectOf("apiextensions.k8s.io/v1", "CustomResourceDefinition", "shop.example.com");

function ownedBy(object: KubeObject, name: string, namespace = "prod"): KubeObject {
  const annotations = { "meta.helm.sh/release-name": name, "meta.helm.sh/release-namespace": namespace };
  return withMetadata(object, { annotations });
}

function remarksOn(release: Release, cluster: readonly KubeObject[], lacksDefinitions = false): string[] {
  return ownershipRemarks(release, cluster, new Set(), lacksDefinitions).map(({ verdict, code }) =>
    `${verdict}: ${code}`
  );
}

Deno.test("Helm takes over an existing object only if it is annotated as the release's own", () => {
  const stored = withMetadata(settings, { uid: "1" });
  const labelled = withMetadata(stored, { labels: { "app.kubernetes.io/managed-by": "Helm" } });
  const refused = ["does not fit: owned-by-others"];
  const cases: [KubeObject, Partial<Release>, string[]][] = [
    [ownedBy(stored, "shop"), {}, []],
    [ownedBy(stored, "other"), {}, refused],
    [ownedBy(stored, "shop", "test"), {}, refused],
    [stored, {}, refused],
    [stored, { isRendered: false }, ["unknown: owned-by-others"]],
    [stored, { skippedIfPresent: new Set([settings]) }, []],
    [withMetadata(stored, { namespace: "test" }), {}, []],
    [settings, {}, []],
    [labelled, {}, ["unknown: helm-annotations-lacking"]],
    [labelled, { isRendered: false }, ["fits: helm-annotations-lacking"]],
  ];
  for (const [i, [present, fields, expected]] of cases.entries()) {
    equal(remarksOn(releaseWith([settings], fields), [present]), expected, `case ${i}`);
  }
  equal(remarksOn(releaseWith([asHook(settings)]), [stored]), []);
  equal(remarksOn(releaseWith([asHook(settings, "hook-failed")]), [stored]), ["unknown: hook-exists"]);
});

Deno.test("an object of a kind that the dump lacks is unchecked, unless it cannot be in the way", () => {
  const namespace = (name: string) => objectOf("v1", "Namespace", name);
  const widget = objectOf("example.com/v1", "Widget", "w");
  const unchecked = ["fits: owners-unchecked"];
  equal(remarksOn(releaseWith([settings]), []), unchecked);
  equal(remarksOn(releaseWith([settings]), [namespace("prod")]), unchecked);
  equal(remarksOn(releaseWith([settings]), [namespace("test")]), []);
  equal(remarksOn(releaseWith([widget]), [namespace("test")]), unchecked);
  equal(remarksOn(releaseWith([asHook(settings)]), []), []);
  equal(remarksOn(releaseWith([definition], { skippedIfPresent: new Set([definition]) }), []), []);
  const other = withMetadata(definition, { name: "other.example.com" });
  equal(remarksOn(releaseWith([definition]), [other]), []);
  equal(remarksOn(releaseWith([definition]), [other], true), ["fits: cluster-wide-unchecked"]);
  equal(remarksOn(releaseWith([definition]), [definition], true), []);
});

Deno.test("another release of the chart may own the cluster-wide objects whose names do not tell the two apart", () => {
  const labels = { "helm.sh/chart": "store-1.0.0", "app.kubernetes.io/instance": "any" };
  const web = withMetadata(workload("Deployment", "prod/web", 1, requesting(1)), { labels });
  const roles = ["shop:reader", "prod-reader", "shopper"]
    .map((name) => objectOf("rbac.authorization.k8s.io/v1", "ClusterRole", name));
  const siblingOf = (name: string, namespace: string) => ownedBy(withMetadata(web, { name: "old" }), name, namespace);
  const inDoubt = (cluster: KubeObject[], isInstalled = false) =>
    ownershipRemarks(releaseWith([web, definition, ...roles], { isInstalled }), cluster, new Set(), false)
      .filter(({ code }) => code === "owned-by-sibling").flatMap(({ about }) => about.map(({ object }) => object));
  const always = ["clusterrole/shopper", "customresourcedefinition/shop.example.com"];
  equal(inDoubt([]), []);
  equal(inDoubt([siblingOf("other", "test")], true), []);
  equal(inDoubt([siblingOf("other", "test")]), always);
  equal(inDoubt([siblingOf("other", "prod")]), ["clusterrole/prod-reader", ...always]);
  equal(inDoubt([siblingOf("shop", "test")]), ["clusterrole/shop:reader", ...always]);
});
