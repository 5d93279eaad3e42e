import assert from "node:assert/strict";
import type { KubeObject } from "../../../../api/meta.ts";
import { runBench } from "../../../bench/pipeline.ts";
import { dumpText } from "../mod.ts";
import { deployment, manifestText } from "../testing.ts";
import { generateCluster } from "./test_cluster.ts";
import { Scratch } from "./test_layouts.ts";

/** `DUMP_SEEDS=100` tries more clusters. */
const seeds = Array.from({ length: Number(Deno.env.get("DUMP_SEEDS") ?? 1) }, (_, i) => i + 1);

/** These objects keep a new pod with these fields from running. */
interface Obstacle {
  readonly objects: Readonly<Record<string, KubeObject>>;
  readonly pod?: object;
}

function objectOf(type: string, metadata: object, fields: object = {}): KubeObject {
  const [apiVersion = "", kind = ""] = type.split(" ");
  return { apiVersion, kind, metadata: { name: "a", ...metadata }, ...fields };
}

const inDefault = { namespace: "default" };
const withClaim = { volumes: [{ name: "a", persistentVolumeClaim: { claimName: "a" } }] };
const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
const zone = { key: "topology.kubernetes.io/zone", values: ["without-nodes"] };

/** The key of each object is its resource. */
const obstacles: readonly Obstacle[] = [
  { objects: { resourcequotas: objectOf("v1 ResourceQuota", inDefault, { spec: { hard: { pods: "0" } } }) } },
  {
    objects: {
      limitranges: objectOf("v1 LimitRange", inDefault, {
        spec: { limits: [{ type: "Container", defaultRequest: { cpu: "17" } }] },
      }),
    },
  },
  {
    objects: {
      namespaces: objectOf("v1 Namespace", {
        name: "default",
        labels: { "pod-security.kubernetes.io/enforce": "restricted" },
      }),
    },
  },
  {
    objects: {
      runtimeclasses: objectOf("node.k8s.io/v1 RuntimeClass", {}, {
        handler: "a",
        overhead: { podFixed: { cpu: "17" } },
      }),
    },
    pod: { runtimeClassName: "a" },
  },
  {
    objects: {
      persistentvolumeclaims: objectOf("v1 PersistentVolumeClaim", inDefault, {
        spec: { ...claim, storageClassName: "a" },
      }),
      storageclasses: objectOf("storage.k8s.io/v1 StorageClass", {}, {
        provisioner: "example.com/disks",
        volumeBindingMode: "WaitForFirstConsumer",
        allowedTopologies: [{ matchLabelExpressions: [zone] }],
      }),
    },
    pod: withClaim,
  },
  {
    objects: {
      persistentvolumeclaims: objectOf(
        "v1 PersistentVolumeClaim",
        { ...inDefault, annotations: { "pv.kubernetes.io/bind-completed": "yes" } },
        { spec: { ...claim, volumeName: "a" }, status: { phase: "Bound" } },
      ),
      persistentvolumes: objectOf("v1 PersistentVolume", {}, {
        spec: {
          accessModes: claim.accessModes,
          capacity: claim.resources.requests,
          claimRef: { ...inDefault, name: "a" },
          csi: { driver: "example.com/disks", volumeHandle: "a" },
          nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ ...zone, operator: "In" }] }] } },
        },
      }),
    },
    pod: withClaim,
  },
];

/** Returns the verdict on adding a pod, for a user who may list everything but `forbidden`. */
async function verdictOf(seed: number, { objects, pod = {} }: Obstacle, forbidden?: string): Promise<string> {
  using scratch = new Scratch();
  const planted = Object.entries(objects).filter(([resource]) => resource !== forbidden).map(([, object]) => object);
  const cluster = generateCluster(seed).objects.filter(({ kind }) => kind !== "Namespace");
  const gaps = forbidden === undefined ? [] : [{ text: `No ${forbidden}.`, resource: forbidden, isForbidden: true }];
  const input = scratch.write(dumpText([...cluster, ...planted], { gaps, isListed: true }), "dump.yaml");
  const add = [scratch.write(manifestText([deployment("web", pod)]), "web.yaml")];
  const signal = new AbortController().signal;
  const { capacity: [answer] } = await runBench({ input, add }, { signal, onStatus() {}, onFinished() {} });
  return `${answer?.verdict}: ${answer?.summary}`;
}

Deno.test("an added pod that does not fit never fits for a user who may not list what keeps it out", async () => {
  for (const seed of seeds) {
    for (const unrelated of ["services", "runtimeclasses", "persistentvolumes"]) {
      assert.match(await verdictOf(seed, { objects: {} }, unrelated), /^fits/);
    }
    for (const obstacle of obstacles) {
      assert.match(await verdictOf(seed, obstacle), /^does not fit/);
      for (const resource of Object.keys(obstacle.objects)) {
        const expected = new RegExp(`^(does not fit|unknown: No ${resource})`);
        assert.match(await verdictOf(seed, obstacle, resource), expected);
      }
    }
  }
});
