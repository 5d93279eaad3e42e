import assert from "node:assert/strict";
import type { PodSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { nameOf } from "../../objects/objects.ts";
import { neededRequestsOf } from "./api_requests.ts";

/** Returns the requests for one manifest, such as `UPDATE pods/status`. @param spec that of its new pod, if it gets one */
function requestsFor(object: KubeObject, spec?: PodSpec, cluster: KubeObject[] = [], isUnchanged = false): Set<string> {
  const name = nameOf(object);
  const present = new Map(
    [objectOf("v1", "ServiceAccount", "default"), ...cluster].map((each) => [nameOf(each), each]),
  );
  const requests = neededRequestsOf({
    inUse: new Set(),
    all: [...cluster, object],
    given: [object],
    present,
    newPods: new Map(spec ? [[name, podsOf("Pod", "a", [""], spec)]] : []),
    updated: new Set(present.has(name) ? [object] : []),
    unchanged: new Set(isUnchanged ? [name] : []),
    newNamespaces: [],
    deleted: [],
    unlisted: [],
    revision: {},
    sentFormOf: (each) => each,
  });
  return new Set(
    requests.map(({ operation, info, subresource }) =>
      `${operation} ${info.resource}${subresource && `/${subresource}`}`
    ),
  );
}

const plain = requesting(1);
const ofPods = ["CREATE pods", "CREATE pods/binding", "UPDATE pods/status"];
const web = (replicas: number) => workload("Deployment", "web", replicas, plain);

Deno.test("a new workload needs the requests of its own controller", () => {
  const ofJobs = ["CREATE jobs", "UPDATE pods", "UPDATE jobs/status"];
  const job = { spec: { template: { spec: plain } } };
  const cases: [KubeObject, string[]][] = [
    [web(1), ["CREATE deployments", "CREATE replicasets"]],
    [workload("StatefulSet", "a", 1, plain), ["CREATE statefulsets", "CREATE controllerrevisions"]],
    [workload("DaemonSet", "a", 1, plain), ["CREATE daemonsets", "CREATE controllerrevisions"]],
    [objectOf("batch/v1", "Job", "a", job), ofJobs],
    [objectOf("batch/v1", "CronJob", "a", { spec: { jobTemplate: job } }), ["CREATE cronjobs", ...ofJobs]],
  ];
  for (const [object, own] of cases) assert.deepEqual(requestsFor(object, plain), new Set([...own, ...ofPods]));
});

Deno.test("scaling a Deployment updates its ReplicaSet, and creates none", () => {
  const scaled = ["UPDATE deployments", "UPDATE replicasets"];
  assert.deepEqual(requestsFor(web(2), undefined, [web(2)], true), new Set(["UPDATE deployments"]));
  assert.deepEqual(requestsFor(web(1), undefined, [web(2)], true), new Set([...scaled, "DELETE pods"]));
  assert.deepEqual(
    requestsFor(web(3), plain, [web(2)], true),
    new Set([...scaled, "UPDATE replicasets/status", ...ofPods]),
  );
});

Deno.test("an autoscaler scales a workload that is below its minimum and has replicas", () => {
  const autoscaler = objectOf("autoscaling/v2", "HorizontalPodAutoscaler", "a", {
    spec: { minReplicas: 2, scaleTargetRef: { kind: "Deployment", name: "web" } },
  });
  assert.deepEqual(
    [0, 1, 2].filter((count) => requestsFor(web(count), undefined, [autoscaler]).has("UPDATE deployments/scale")),
    [1],
  );
});

Deno.test("only a new or unbound claim needs a volume", () => {
  const claimOf = (name: string, spec = {}) => objectOf("v1", "PersistentVolumeClaim", name, { spec });
  const claims = [claimOf("bound", { volumeName: "v" }), claimOf("waiting")];
  const set = workload("StatefulSet", "a", 1, plain, { volumeClaimTemplates: [claimOf("data")] });
  const cases: [KubeObject, mounted: string[], created: string[]][] = [
    [web(1), ["bound", "absent"], []],
    [web(1), ["bound", "waiting"], ["volumes"]],
    [set, ["bound"], []],
    [set, ["absent"], ["volumeclaims", "volumes"]],
  ];
  for (const [object, names, created] of cases) {
    const spec = requesting(1, {
      volumes: names.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })),
    });
    assert.deepEqual(
      [...requestsFor(object, spec, claims)].flatMap((each) => /^CREATE persistent(.*)/.exec(each)?.[1] ?? []),
      created,
    );
  }
});
