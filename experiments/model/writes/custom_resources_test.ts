import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import type { Release } from "../helm/releases.ts";
import { asHook, releaseWith } from "../helm/testing.ts";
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

Deno.test("a custom resource is judged by the CRD that is in force when Helm sends it", async () => {
  await using server = await InMemoryApiServer.start(defaultFeatures);
  await server.hold([objectOf("v1", "Namespace", "default")]);
  const own = crdOf("Widget");
  const other = crdOf("Gadget");
  const invalid = crdOf("Widget", { type: "nonsense" });
  const widget = objectOf("example.com/v1", "Widget", "a", { size: 1 });
  const wrong = objectOf("example.com/v1", "Widget", "a", { size: "large" });
  const job = objectOf("batch/v1", "Job", "a");
  const role = asHook(
    objectOf("rbac.authorization.k8s.io/v1", "ClusterRole", "a", {
      rules: [{ apiGroups: ["*"], resources: ["*"], verbs: ["*"] }],
    }),
  );
  // These releases have the CRD in the directory crds, and the others among their templates.
  const install = { skippedIfPresent: new Set([own, invalid]) };
  const upgrade = { ...install, isUpgrade: true, changesChart: true };
  const cases: [given: KubeObject[], Partial<Release>, cluster: KubeObject[], codes: string][] = [
    [[own, widget], {}, [], "crd-too-late"],
    [[own, widget], {}, [widget], ""],
    [[own, widget], {}, [crdOf("Widget")], ""],
    [[own, widget], {}, [crdOf("Widget", { version: "v0" })], "crd-too-late"],
    [[own, widget], { isUpgrade: true }, [], ""],
    [[own, widget], { isUpgrade: true }, [other], "crd-too-late"],
    [[own, widget], upgrade, [other], "crd-never-created"],
    [[own, asHook(widget)], upgrade, [other], "crd-absent"],
    [[own, widget, asHook(job), role], upgrade, [], "crd-unlisted"],
    [[own, widget, asHook(job)], upgrade, [], "crd-outdated"],
    [[own, widget, job, role], upgrade, [], "crd-outdated"],
    [[own, wrong], install, [crdOf("Widget"), widget], "custom-refused"],
    [[own, wrong], install, [crdOf("Widget", { type: "string" })], "custom-perhaps-refused,crd-overwritten"],
    [[invalid], install, [], "custom-refused"],
    [[invalid], install, [own], "custom-perhaps-refused"],
  ];
  for (const [i, [given, fields, cluster, expected]] of cases.entries()) {
    const remarks = await customResourceRemarks(given, releaseWith(given, fields), cluster, server, false);
    assert.deepEqual([i, remarks.map(({ code }) => code).filter((code) => code !== "custom-pods-not-counted").join()], [
      i,
      expected,
    ]);
  }
});
