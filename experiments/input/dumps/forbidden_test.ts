import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { resources } from "../../../api/resources.ts";
import { deployment, manifestText } from "../../../tests/kit/objects.ts";
import { seedsOfVariable } from "../../../tests/kit/seeds.ts";
import { runBench } from "../../bench_command.ts";
import { dumpText } from "../mod.ts";
import { generateCluster } from "./test_cluster.ts";
import { Scratch } from "./test_layouts.ts";

/** `DUMP_SEEDS=100` tries more clusters. */
const seeds = seedsOfVariable("DUMP_SEEDS", 1);

/** The objects are planted in a generated cluster. The question adds a workload, or else removes `node-0`. */
interface Question {
  readonly objects: readonly KubeObject[];
  readonly add?: object | readonly object[];
  readonly fewestNodes?: boolean;
}

/** The objects keep a pod from running. Each resource has the verdict for a user who may not list it. */
interface Obstacle extends Question {
  readonly without: Readonly<Record<string, "unknown" | "does not fit">>;
}

function objectOf(type: string, metadata: object, fields: object = {}): KubeObject {
  const [apiVersion = "", kind = ""] = type.split(" ");
  return { apiVersion, kind, metadata: { name: "a", ...metadata }, ...fields };
}

const inDefault = { namespace: "default" };

function containersOf(cpu: string): object[] {
  return [{ name: "c", image: "a", resources: { requests: { cpu } } }];
}

/** Returns a running pod of the StatefulSet `db`. */
function podOn(node: number, spec: object = {}, ordinal: number = node): KubeObject {
  const ownerReferences = [{ apiVersion: "apps/v1", kind: "StatefulSet", name: "db", uid: "db", controller: true }];
  return objectOf("v1 Pod", { ...inDefault, name: `db-${ordinal}`, labels: { app: "db" }, ownerReferences }, {
    spec: { containers: containersOf("1m"), nodeName: `node-${node}`, ...spec },
    status: { phase: "Running" },
  });
}

function statefulSet(cpu: string, fields: object = {}): KubeObject {
  const labels = { app: "db" };
  const template = { metadata: { labels }, spec: { containers: containersOf(cpu) } };
  const spec = { selector: { matchLabels: labels }, template, ...fields };
  return objectOf("apps/v1 StatefulSet", { ...inDefault, name: "db" }, { spec });
}

const withClaim = { volumes: [{ name: "a", persistentVolumeClaim: { claimName: "a" } }] };
const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
const driver = "example.com/disks";
const csi = { csi: { driver, volumeHandle: "a" } };
const firstNode = { key: "kubernetes.io/hostname", operator: "In", values: ["node-0"] };
const nowhere = { key: "topology.kubernetes.io/zone", values: ["without-nodes"] };

function boundClaim(volume: object, requirement?: object): KubeObject[] {
  const nodeAffinity = requirement && { required: { nodeSelectorTerms: [{ matchExpressions: [requirement] }] } };
  const spec = { capacity: claim.resources.requests, claimRef: { ...inDefault, name: "a" }, nodeAffinity, ...volume };
  return [
    objectOf("v1 PersistentVolumeClaim", inDefault, { spec: { ...claim, volumeName: "a" } }),
    objectOf("v1 PersistentVolume", {}, { spec: { accessModes: claim.accessModes, ...spec } }),
  ];
}

const apartFromTeam = {
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [{
        topologyKey: "site",
        labelSelector: { matchLabels: { app: "db" } },
        namespaceSelector: { matchLabels: { team: "a" } },
      }],
    },
  },
};
const defaultNamespace = (labels: object) => objectOf("v1 Namespace", { name: "default", labels });

function autoscaler(maxReplicas: number): KubeObject {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "StatefulSet", name: "db" };
  const spec = { scaleTargetRef, minReplicas: 2, maxReplicas };
  return objectOf("autoscaling/v2 HorizontalPodAutoscaler", inDefault, { spec });
}

const obstacles: readonly Obstacle[] = [{
  objects: [objectOf("v1 ResourceQuota", inDefault, { spec: { hard: { pods: "0" } } })],
  add: deployment("web"),
  without: { resourcequotas: "unknown" },
}, {
  objects: [
    objectOf("v1 LimitRange", inDefault, { spec: { limits: [{ type: "Container", defaultRequest: { cpu: "17" } }] } }),
  ],
  add: deployment("web"),
  without: { limitranges: "unknown" },
}, {
  objects: [defaultNamespace({ "pod-security.kubernetes.io/enforce": "restricted" })],
  add: deployment("web"),
  without: { namespaces: "unknown" },
}, {
  objects: [objectOf("node.k8s.io/v1 RuntimeClass", {}, { handler: "a", overhead: { podFixed: { cpu: "17" } } })],
  add: deployment("web", { runtimeClassName: "a" }),
  without: { runtimeclasses: "unknown" },
}, {
  objects: [objectOf("scheduling.k8s.io/v1 PriorityClass", {}, { value: 1 })],
  add: deployment("web", { priorityClassName: "absent" }),
  without: { priorityclasses: "unknown" },
}, {
  objects: [
    objectOf("scheduling.k8s.io/v1 PriorityClass", {}, { value: -10, globalDefault: true }),
    podOn(0, { priority: -5, containers: containersOf("9") }),
  ],
  add: deployment("web", { nodeSelector: { [firstNode.key]: "node-0" }, containers: containersOf("9") }),
  without: { priorityclasses: "unknown" },
}, {
  objects: [
    objectOf("v1 PersistentVolumeClaim", inDefault, { spec: { ...claim, storageClassName: "a" } }),
    objectOf("storage.k8s.io/v1 StorageClass", {}, {
      provisioner: driver,
      volumeBindingMode: "WaitForFirstConsumer",
      allowedTopologies: [{ matchLabelExpressions: [nowhere] }],
    }),
  ],
  add: deployment("web", withClaim),
  without: { persistentvolumeclaims: "unknown", storageclasses: "unknown" },
}, {
  objects: boundClaim(csi, { ...nowhere, operator: "In" }),
  add: deployment("web", withClaim),
  without: { persistentvolumeclaims: "does not fit", persistentvolumes: "unknown" },
}, {
  objects: [podOn(0, withClaim), ...boundClaim({ local: { path: "/a" } }, firstNode)],
  without: { persistentvolumeclaims: "unknown", persistentvolumes: "unknown" },
}, {
  objects: [
    podOn(0, withClaim),
    ...boundClaim(csi),
    ...[0, 1, 2, 3, 4].map((i) =>
      objectOf("storage.k8s.io/v1 CSINode", { name: `node-${i}` }, {
        spec: { drivers: [{ name: driver, nodeID: "a", allocatable: { count: 0 } }] },
      })
    ),
  ],
  without: { csinodes: "unknown" },
}, {
  objects: [defaultNamespace({ team: "a" }), podOn(0), podOn(1, apartFromTeam)],
  without: { namespaces: "unknown" },
}, {
  // No cluster has a node for each of these six pods.
  objects: [statefulSet("1m", { replicas: 6 }), ...[0, 1, 2, 3, 4, 5].map((i) => podOn(0, {}, i)), autoscaler(9)],
  add: statefulSet("9"),
  without: { statefulsets: "unknown" },
}];

/** Returns the verdict and its summary, for a user who may list everything but `forbidden`. */
async function verdictOf(
  seed: number,
  { objects, add, fewestNodes = false }: Question,
  forbidden?: string,
): Promise<string> {
  using scratch = new Scratch();
  const forbiddenKind = resources.find(({ resource }) => resource === forbidden)?.kind;
  const cluster = generateCluster(seed).objects.filter(({ kind }) => kind !== "Namespace");
  const listed = [...cluster, ...objects].filter(({ kind }) => kind !== forbiddenKind);
  const gaps = forbidden === undefined ? [] : [{ text: `No ${forbidden}.`, resource: forbidden, isForbidden: true }];
  const input = scratch.write(dumpText(listed, { gaps, isListed: true }), "dump.yaml");
  const question = add
    ? { add: [scratch.write(manifestText([add].flat()), "added.yaml")] }
    : { withoutNodes: ["node-0"] };
  const signal = new AbortController().signal;
  const { capacity: [answer] } = await runBench({ input, fewestNodes, ...question }, {
    signal,
    onStatus() {},
    onFinished() {},
  });
  return `${answer?.verdict}: ${answer?.summary}`;
}

Deno.test("a pod that does not fit never fits for a user who may not list what keeps it out", async () => {
  for (const seed of seeds) {
    for (const [i, obstacle] of obstacles.entries()) {
      assert.match(`${await verdictOf(seed, obstacle)} (obstacle ${i})`, /^does not fit/);
      for (const [resource, verdict] of Object.entries(obstacle.without)) {
        const expected = RegExp(verdict === "unknown" ? `^unknown: .*No ${resource}` : `^${verdict}`);
        assert.match(`${await verdictOf(seed, obstacle, resource)} (obstacle ${i})`, expected);
      }
    }
  }
});

Deno.test("a pod fits although the user may not list a kind on which it does not depend", async () => {
  for (const resource of ["services", "runtimeclasses", "priorityclasses", "persistentvolumes"]) {
    assert.match(await verdictOf(1, { objects: [], add: deployment("web") }, resource), /^fits/);
  }
  const objects = [podOn(0, withClaim), ...boundClaim({ nfs: { server: "a", path: "/" } })];
  for (const resource of ["resourcequotas", "namespaces", "storageclasses", "csinodes"]) {
    assert.match(await verdictOf(1, { objects }, resource), /^fits/);
  }
});

Deno.test("a pod does not fit if the cluster was listed and has no class of the kind that it needs", async () => {
  const objects = [objectOf("v1 PersistentVolumeClaim", inDefault, { spec: claim })];
  assert.match(await verdictOf(1, { objects, add: deployment("web", withClaim) }), /^does not fit/);
  assert.match(await verdictOf(1, { objects: [], add: [deployment("web", withClaim), ...objects] }), /^does not fit/);
  for (const pod of [{ priorityClassName: "a" }, { runtimeClassName: "a" }]) {
    assert.match(await verdictOf(1, { objects: [], add: deployment("web", pod) }), /^does not fit/);
  }
});

Deno.test("an upgrade keeps the replicas to which an autoscaler has scaled", async () => {
  const objects = [
    statefulSet("1m", { replicas: 6 }),
    ...[0, 1, 2, 3, 4, 5].map((i) => podOn(0, {}, i)),
    autoscaler(9),
  ];
  const add = [statefulSet("9"), autoscaler(9)];
  assert.match(await verdictOf(1, { objects, add }), /^does not fit.* of 6 added pods/);
  assert.match(await verdictOf(1, { objects, add: [statefulSet("5"), autoscaler(3)] }), /^fits.* of 3 added pods/);
});

Deno.test("a workload whose pod is pending does not fit when it is added again", async () => {
  const pending = { ...podOn(0, { nodeName: "", containers: containersOf("17") }), status: { phase: "Pending" } };
  const workload = statefulSet("17", { replicas: 1 });
  for (const fewestNodes of [false, true]) {
    assert.match(
      await verdictOf(1, { objects: [workload, pending], add: workload, fewestNodes }),
      /1 pod does not fit/,
    );
  }
  assert.match(await verdictOf(1, { objects: [workload, pending], add: deployment("web") }), /^fits/);
});
