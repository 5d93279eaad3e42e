import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import type { Release } from "../helm/releases.ts";
import { releaseWith } from "../helm/testing.ts";
import { customResourceRemarks } from "./custom_resources.ts";
import { InMemoryApiServer } from "./in_memory_apiserver.ts";

function crdOf(kind: string, { type = "integer", version = "v1", scope = "Namespaced" } = {}): KubeObject {
  const singular = kind.toLowerCase();
  const names = { kind, singular, plural: `${singular}s`, listKind: `${kind}List` };
  const schema = { openAPIV3Schema: { type: "object", properties: { size: { type } } } };
  const versions = [...new Set(["v0", version])].map((name) => ({
    name,
    served: true,
    storage: name === "v0",
    schema,
  }));
  return objectOf("apiextensions.k8s.io/v1", "CustomResourceDefinition", `${names.plural}.example.com`, {
    spec: { group: "example.com", scope, names, versions, conversion: { strategy: "None" } },
    status: { storedVersions: ["v0"] },
  });
}

Deno.test("a custom resource is refused only if it is new, and one CRD certainly is in force", async () => {
  await using server = await InMemoryApiServer.start(defaultFeatures);
  await server.hold([objectOf("v1", "Namespace", "default")]);
  const own = crdOf("Widget");
  const invalid = crdOf("Widget", { type: "nonsense" });
  const widget = objectOf("example.com/v1", "Widget", "a", { size: 1 });
  const wrong = objectOf("example.com/v1", "Widget", "a", { size: "large" });
  // These releases have the CRD in the directory crds, and the others among their templates.
  const install = { skippedIfPresent: new Set([own, invalid]) };
  const cases: [given: KubeObject[], Partial<Release>, cluster: KubeObject[], codes: string][] = [
    [[own, widget], install, [], ""],
    [[own, wrong], install, [], "custom-refused"],
    [[wrong], {}, [own], "custom-refused"],
    [[wrong], { isUpgrade: true }, [own], ""],
    [[own, wrong], install, [crdOf("Widget", { type: "string" })], ""],
    [[invalid], install, [], "custom-refused"],
    [[invalid], install, [own], ""],
  ];
  for (const [i, [given, fields, cluster, expected]] of cases.entries()) {
    const remarks = await customResourceRemarks(given, releaseWith(given, fields), cluster, server);
    assert.equal(remarks.map(({ code }) => code).join(), expected, `case ${i}`);
  }
});
