import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { contentsOf } from "../contents.ts";
import { withMetadata } from "../helm/testing.ts";
import { withObjects, withPodsOfTemplates } from "./application.ts";

const contentsWith = (...objects: KubeObject[]) => contentsOf(uncheckedInput([node("n0"), ...objects]));

Deno.test("a workload without pods gets some, unless it has an owner or its controller has seen it", () => {
  const web = workload("Deployment", "web", 2, requesting(1));
  const seen = { ...web, status: { observedGeneration: 1 } };
  const others = podsOf("Pod", "other", ["n0"], requesting(1));
  const ownerReferences = ["absent", "web"].map((name) => ({
    apiVersion: "apps/v1",
    kind: "Deployment",
    name,
    uid: name,
  }));
  const owned = withMetadata(workload("ReplicaSet", "web-1", 2, requesting(1)), { ownerReferences });
  const cases: [objects: KubeObject[], newPods: number][] = [
    [[web, ...others], 2],
    [[seen], 2],
    [[seen, ...others], 0],
    [[web, owned], 2],
  ];
  for (const [objects, count] of cases) {
    assert.deepEqual(
      withPodsOfTemplates(contentsWith(...objects), defaultFeatures).pods.filter(({ isNew }) => isNew).length,
      count,
    );
  }
  assert.deepEqual(
    withPodsOfTemplates(contentsWith(workload("Deployment", "off", 0, requesting(1))), defaultFeatures).assumptions,
    contentsWith().assumptions,
  );
});

Deno.test("a Deployment that shrinks loses its pending pods first", () => {
  const sized = (replicas: number) => workload("Deployment", "web", replicas, requesting(1));
  const before = contentsWith(sized(3), ...podsOf("Deployment", "web", ["", "n0", ""], requesting(1)));
  const { pods, assumptions } = withObjects(before, [sized(1)], defaultFeatures).contents;
  assert.deepEqual(pods.map(({ from }) => from), ["n0"]);
  assert.match(assumptions.at(-1)?.assumed ?? "", /keep their places: 1 of 3/);
});

Deno.test("a new StatefulSet or DaemonSet needs quota for its first revision", () => {
  const quota = objectOf("v1", "ResourceQuota", "q", {
    metadata: { namespace: "default" },
    spec: { hard: { "count/controllerrevisions.apps": "0" } },
  });
  const given = ["Deployment", "StatefulSet", "DaemonSet"].map((kind) =>
    workload(kind, kind.toLowerCase(), 1, requesting(1))
  );
  const { pods } = withObjects(contentsWith(quota), given, defaultFeatures).contents;
  assert.deepEqual(pods.filter(({ refusal }) => refusal).map(({ owner }) => owner.kind), ["StatefulSet", "DaemonSet"]);
});
