/** Generates upgrades of objects that somebody has patched, so that a kept field may not go with the new manifest. */
import { asRecord, clone, getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { must } from "../../../base/assert.ts";
import { podPartOf } from "../../../experiments/objects/objects.ts";
import { pick } from "../../kit/random.ts";
import type { Installation } from "./random_installation.ts";
import { type Release, releaseOf } from "./random_release.ts";
import { ReleaseDraft } from "./release_draft.ts";

export const firstEditSeed = 25_001;

/** Each of the three versions is a part of a spec. */
interface Edit {
  /** The type of the edited object, such as `v1 Service`. */
  readonly type: string;
  readonly earlier: object;
  /** The strategic merge patch that somebody sends between the two manifests. */
  readonly patch: object;
  readonly later: object;
  /** Whether server-side apply and a client's merge have different outcomes. */
  readonly dependsOnTool?: boolean;
  /** Whether ordinary upgrades look the same in a dump without managed fields, so that `bench` assumes one. */
  readonly needsManagedFields?: boolean;
}

const templateWith = (pod: object) => ({ template: { spec: pod } });
const containerWith = (fields: object) => ({ containers: [{ name: "c", image: "app", ...fields }] });
const command = { exec: { command: ["true"] } };
const tcp = { tcpSocket: { port: 80 } };
const variable = (source: object) => containerWith({ env: [{ name: "X", ...source }] });
const volume = (source: object) => ({ ...containerWith({}), volumes: [{ name: "v", ...source }] });
const fromField = { valueFrom: { fieldRef: { fieldPath: "metadata.name" } } };
const http = (port: number) => ({ name: "http", port });

/** The versions of these edits are parts of a pod's spec. */
const podEdits: readonly Omit<Edit, "type">[] = [
  { earlier: containerWith({}), patch: variable({ value: "a" }), later: variable(fromField) },
  {
    earlier: variable({ value: "a" }),
    patch: variable({ value: "b" }),
    later: variable(fromField),
    dependsOnTool: true,
  },
  {
    earlier: containerWith({}),
    patch: containerWith({ lifecycle: { preStop: { sleep: { seconds: 5 } } } }),
    later: containerWith({ lifecycle: { preStop: command } }),
  },
  {
    earlier: containerWith({ livenessProbe: command }),
    patch: containerWith({ livenessProbe: { exec: null, ...tcp } }),
    later: containerWith({ livenessProbe: { httpGet: { port: 80 } } }),
  },
  {
    earlier: containerWith({ livenessProbe: tcp }),
    patch: containerWith({ livenessProbe: { periodSeconds: 3 } }),
    later: containerWith({}),
    needsManagedFields: true,
    dependsOnTool: true,
  },
  {
    earlier: containerWith({}),
    patch: containerWith({ resources: { limits: { memory: "64Mi" } } }),
    later: containerWith({ resources: { requests: { memory: "128Mi" } } }),
  },
  {
    earlier: volume({ emptyDir: {} }),
    patch: volume({ emptyDir: null, hostPath: { path: "/a" } }),
    later: volume({ downwardAPI: {} }),
    needsManagedFields: true,
    dependsOnTool: true,
  },
  // This variable stays without harm.
  { earlier: containerWith({}), patch: variable({ value: "a" }), later: containerWith({ livenessProbe: tcp }) },
];

const otherEdits: readonly Edit[] = [
  {
    type: "policy/v1 PodDisruptionBudget",
    earlier: { minAvailable: 1 },
    patch: { minAvailable: null, maxUnavailable: 1 },
    later: { minAvailable: 1 },
  },
  {
    type: "v1 Service",
    earlier: { ports: [{ name: "a", port: 1 }] },
    patch: { ports: [http(80)] },
    later: { ports: [http(81)] },
    needsManagedFields: true,
  },
  {
    type: "v1 Service",
    earlier: { type: "LoadBalancer", ports: [http(80)] },
    patch: { loadBalancerSourceRanges: ["192.0.2.0/24"] },
    later: { type: "ClusterIP", ports: [http(80)] },
  },
  // The API itself drops this policy with the type.
  {
    type: "v1 Service",
    earlier: { type: "NodePort", ports: [http(80)] },
    patch: { externalTrafficPolicy: "Local" },
    later: { type: "ClusterIP", ports: [http(80)] },
  },
  {
    type: "autoscaling/v2 HorizontalPodAutoscaler",
    earlier: { maxReplicas: 5 },
    patch: { minReplicas: 4 },
    later: { maxReplicas: 3 },
  },
  {
    type: "apps/v1 Deployment",
    earlier: { strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 1 } } },
    patch: { strategy: { rollingUpdate: { maxSurge: 2 } } },
    later: { strategy: { type: "Recreate" } },
    needsManagedFields: true,
    dependsOnTool: true,
  },
  {
    type: "apps/v1 StatefulSet",
    earlier: { updateStrategy: { type: "RollingUpdate" } },
    patch: { updateStrategy: { rollingUpdate: { partition: 1 } } },
    later: { updateStrategy: { type: "OnDelete" } },
  },
];

function inWorkload(type: string, { earlier, patch, later, ...rest }: Omit<Edit, "type">): Edit {
  const specOf = (pod: object) =>
    type.endsWith("CronJob") ? { jobTemplate: { spec: templateWith(pod) } } : templateWith(pod);
  return { ...rest, type, earlier: specOf(earlier), patch: specOf(patch), later: specOf(later) };
}

/** The edited object has no pods, so that only the API decides on it. */
function objectWith(draft: ReleaseDraft, type: string, part: object): KubeObject {
  const labels = { app: "edited" };
  const selector = { matchLabels: labels };
  const idle = { replicas: 0, selector, ...templateWith(containerWith({})) };
  const required: Record<string, object> = {
    Deployment: idle,
    StatefulSet: idle,
    CronJob: { schedule: "0 0 1 1 *" },
    PodDisruptionBudget: { selector },
    Service: { selector: labels },
    HorizontalPodAutoscaler: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "absent" } },
  };
  const object = draft.object(type, "edited", { spec: clone({ ...required[type.split(" ")[1] ?? ""], ...part }) });
  asRecord(getPath(object, "spec", "template"))["metadata"] = { labels };
  const pod = podPartOf(object)?.pod.spec;
  if (object.kind === "CronJob" && pod !== undefined) pod.restartPolicy = "Never";
  return object;
}

/** Helm installs the odd seeds, and `kubectl apply` the even ones. Consecutive seeds go through all the edits. */
export function randomEdit(seed: number): Installation {
  const draft = new ReleaseDraft(seed, "Deployment");
  const { random } = draft;
  const workloadType = pick(random, ["apps/v1 Deployment", "apps/v1 StatefulSet", "batch/v1 CronJob"]);
  const edits = [...podEdits.map((each) => inWorkload(workloadType, each)), ...otherEdits];
  const { type, earlier, patch, later, dependsOnTool = false, needsManagedFields = false } = must(
    edits[seed % edits.length],
    "it is in range",
  );
  const isChart = seed % 2 === 1;
  const isEdited = random.int(5) > 0;
  const lacksManagedFields = random.int(4) === 0 && !(isChart && needsManagedFields);
  draft.earlierShape = draft.shape = { ...draft.shape, cpu: "250m" };
  const object = objectWith(draft, type, earlier);
  draft.dropped.push(object);
  draft.added.push(objectWith(draft, type, later));
  // These kinds have no generation that would show that nobody has edited them.
  const mayHideEdits = isChart && lacksManagedFields && /Service|Autoscaler/.test(type);
  draft.mayBeUnknown = isEdited && dependsOnTool || mayHideEdits;
  // Only server-side apply and kubectl's annotation show that the earlier manifest cannot remove a field.
  draft.mayDoubtFailure = isChart && (lacksManagedFields || Deno.env.get("INSTALLATION_HELM") === "3");
  const release: Release = {
    ...releaseOf(draft),
    patches: isEdited ? [{ object, patch: { spec: patch } }] : [],
    lacksManagedFields,
  };
  const { hooks: _hooks, ...manifests } = release;
  return isChart ? release : manifests;
}
