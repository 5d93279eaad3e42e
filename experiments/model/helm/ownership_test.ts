import { deepStrictEqual as equal } from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import { nameOf } from "../../objects/objects.ts";
import { ownershipRemarks } from "./ownership.ts";
import type { Release } from "./releases.ts";
import { asHook, releaseWith, withMetadata } from "./testing.ts";

const settings = objectOf("v1", "ConfigMap", "a", { metadata: { namespace: "prod" } });

function ownedBy(object: KubeObject, name: string, namespace = "prod"): KubeObject {
  const annotations = { "meta.helm.sh/release-name": name, "meta.helm.sh/release-namespace": namespace };
  return withMetadata(object, { annotations });
}

function remarksOn(release: Release, cluster: readonly KubeObject[]): string[] {
  const present = new Map(cluster.map((each) => [nameOf(each), each]));
  return ownershipRemarks(release, present, new Set()).map(({ verdict, code }) => `${verdict}: ${code}`);
}

Deno.test("a chart is refused if one of its objects certainly is not the release's own", () => {
  const stored = withMetadata(settings, { uid: "1" });
  const labelled = withMetadata(stored, { labels: { "app.kubernetes.io/managed-by": "Helm" } });
  const refused = ["does not fit: owned-by-others"];
  const cases: [KubeObject, Partial<Release>, string[]][] = [
    [ownedBy(stored, "shop"), {}, []],
    [ownedBy(stored, "other"), {}, refused],
    [ownedBy(stored, "shop", "test"), {}, refused],
    [stored, {}, refused],
    [stored, { isRendered: false }, []],
    [stored, { skippedIfPresent: new Set([settings]) }, []],
    [withMetadata(stored, { namespace: "test" }), {}, []],
    [settings, {}, []],
    [labelled, {}, []],
    [labelled, { isRendered: false }, []],
  ];
  for (const [i, [present, fields, expected]] of cases.entries()) {
    equal(remarksOn(releaseWith([settings], fields), [present]), expected, `case ${i}`);
  }
  equal(remarksOn(releaseWith([asHook(settings)]), [stored]), []);
});
