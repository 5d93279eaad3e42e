/** The objects with which a story begins, each with the moves that it makes possible. */
import type { Json } from "../../../../api/json_value.ts";
import type { Prng } from "../../../../base/prng.ts";
import { chance, pick } from "../../../kit/random.ts";
import {
  claim,
  claimSpec,
  hold,
  object,
  onOwnNodes,
  ownedBy,
  podSpec,
  quota,
  release,
  slowToStop,
  volume,
} from "../manifests.ts";
import { create, evict, patch, remove, tell } from "../scenario.ts";
import { type Move, rest, type StoryStep } from "./story.ts";

export interface Part {
  readonly entrance: Move;
  readonly moves: readonly Move[];
  /** The pods' label `app`, if the part has pods. */
  readonly app?: string;
}

export const brokenTaint = "example.com/broken";
export const hastySeconds = 4;

export function move(name: string, ...steps: StoryStep[]): Move {
  return { name, steps };
}

/** The batch's policy refuses this operation on an object with these labels. */
export function refusing(operation: "CREATE" | "UPDATE" | "DELETE"): Json {
  return { refuse: operation };
}

export function tolerating(keys: readonly string[], tolerationSeconds?: number): Json {
  return { tolerations: keys.map((key) => ({ key, operator: "Exists", effect: "NoExecute", tolerationSeconds })) };
}

const lossTaints = ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable", brokenTaint];
const tolerances = { hasty: tolerating(lossTaints, hastySeconds), patient: {}, staying: tolerating(lossTaints) };
const cpu = (amount: string) => ({ resources: { requests: { cpu: amount } } });

/** A deleted pod stops counting against a quota after twice its grace period. */
export function storyPodSpec(fields: Json = {}, container: Json = cpu("100m")): Json {
  return podSpec("ready", { ...onOwnNodes, terminationGracePeriodSeconds: 1, ...fields }, container);
}

export function barePod(name: string, fields: Json = {}, metadata: Json = {}): Json {
  return object("Pod", name, { spec: storyPodSpec({ nodeName: "$NS-a", ...fields }) }, metadata);
}

/** Each kind of deletion, alone or repeated with another policy, and of an object that a finalizer holds. */
function deletions(random: Prng, key: string): Move[] {
  const policy = () => pick(random, ["Background", "Foreground", "Orphan"]);
  const by = (propagationPolicy: string) => remove(key, { propagationPolicy });
  const only = policy();
  const first = policy();
  const second = policy();
  return [
    move(`delete ${key} (${only})`, by(only), rest()),
    move(
      `hold ${key} and delete it (${first}, ${second})`,
      patch(key, { metadata: hold }),
      by(first),
      rest(),
      by(second),
      rest(),
    ),
  ];
}

interface Pods {
  readonly text: string;
  readonly template: Json;
  readonly moves: Move[];
}

function podsOf(random: Prng, app: string, fields: Json = {}): Pods {
  const tolerance = pick(random, ["hasty", "hasty", "patient", "staying"]);
  const trait = pick(random, ["plain", "plain", "plain", "held", "slow", "protected"]);
  const labels = { app, ...trait === "protected" && refusing("DELETE") };
  const spec = storyPodSpec({ ...tolerances[tolerance], ...trait === "slow" && slowToStop, ...fields });
  const all = `Pod/${app}-*`;
  return {
    text: `${tolerance}, ${trait}`,
    template: { metadata: { labels, ...trait === "held" && hold }, spec },
    moves: [
      move(
        `delete a pod of ${app}`,
        remove({ key: all, where: { metadata: { deletionTimestamp: null } }, limit: 1 }),
        rest(),
      ),
      move(
        `evict a pod of ${app}`,
        evict({ key: all, where: { metadata: { deletionTimestamp: null } }, limit: 1 }),
        rest(),
      ),
      move(`force the pods of ${app}`, remove(all, { gracePeriodSeconds: 0 }), rest()),
      ...trait === "held" ? [move(`release the pods of ${app}`, patch(all, release), rest())] : [],
    ],
  };
}

/** @param fields of the pods' spec */
type Workload = (random: Prng, fields: Json) => Part;

function replicated(kind: string, app: string, extra: (random: Prng) => Json = () => ({})): Workload {
  return (random, fields) => {
    const pods = podsOf(random, app, fields);
    const key = `${kind}/${app}`;
    const selector = kind === "ReplicationController" ? { app } : { matchLabels: { app } };
    const spec = { replicas: 2, selector, template: pods.template, ...extra(random) };
    const replicas = pick(random, [0, 3]);
    const image = pick(random, ["ready:2", "unready:2"]);
    const containers = [{ name: "main", image, ...cpu("100m") }];
    return {
      app,
      entrance: move(`${key} (${pods.text})`, create(object(kind, app, { spec }))),
      moves: [
        ...pods.moves,
        ...deletions(random, key),
        move(`scale ${app} to ${replicas}`, patch(key, { spec: { replicas } }), rest()),
        move(`update ${app} to ${image}`, patch(key, { spec: { template: { spec: { containers } } } }), rest()),
      ],
    };
  };
}

function statefulSet(random: Prng, fields: Json): Part {
  const retention = () => pick(random, ["Retain", "Delete"]);
  const part = replicated("StatefulSet", "db", () => ({
    serviceName: "db",
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claimSpec({ storageClassName: "" }) }],
    persistentVolumeClaimRetentionPolicy: { whenDeleted: retention(), whenScaled: retention() },
  }))(random, fields);
  const reserved = [0, 1].map((ordinal) =>
    volume(`db${ordinal}`, "1Gi", { storageClassName: "", claimRef: { namespace: "$NS", name: `data-db-${ordinal}` } })
  );
  return { ...part, entrance: move(part.entrance.name, create(...reserved), ...part.entrance.steps) };
}

function daemonSet(random: Prng, fields: Json): Part {
  // Without this toleration, the DaemonSet's controller would race with the taint's eviction.
  const pods = podsOf(random, "agent", { ...tolerating([brokenTaint]), ...fields });
  const spec = { selector: { matchLabels: { app: "agent" } }, template: pods.template };
  return {
    app: "agent",
    entrance: move(`DaemonSet/agent (${pods.text})`, create(object("DaemonSet", "agent", { spec }))),
    // A single pod is not chosen, because its name does not tell on which node it is.
    moves: [...pods.moves.slice(2), ...deletions(random, "DaemonSet/agent")],
  };
}

/** The first failure ends the Job, so that no story has to wait for a back-off. */
function jobSpecOf(random: Prng, app: string, fields: Json): Pods & { readonly spec: Json } {
  const pods = podsOf(random, app, { restartPolicy: "Never", ...fields });
  const rules = [{ action: "FailJob", onPodConditions: [{ type: "DisruptionTarget" }] }];
  const spec = {
    template: pods.template,
    backoffLimit: 0,
    ...chance(random, 0.4) && { podFailurePolicy: { rules } },
    ...chance(random, 0.5) && { ttlSecondsAfterFinished: 1 },
  };
  const ends = [0, 1].map((code) =>
    move(`the pods of ${app} exit with ${code}`, tell(`Pod/${app}-*`, `exit-${code}`), rest(3_000))
  );
  return { ...pods, spec, moves: [...pods.moves, ...ends, ...ends] };
}

function job(random: Prng, fields: Json): Part {
  const hasScratch = chance(random, 0.5);
  const scratch = { storageClassName: "$NS-scratch" };
  const volumes = [{ name: "scratch", ephemeral: { volumeClaimTemplate: { spec: claimSpec(scratch) } } }];
  const { text, spec, moves } = jobSpecOf(random, "work", { ...hasScratch && { volumes }, ...fields });
  const size = hasScratch ? {} : { completions: 2, parallelism: 2, completionMode: "Indexed" };
  return {
    app: "work",
    entrance: move(
      `Job/work (${text}${hasScratch ? ", ephemeral volume" : ""})`,
      create(
        ...hasScratch ? [volume("scratch", "1Gi", scratch)] : [],
        object("Job", "work", { spec: { ...spec, ...size } }),
      ),
    ),
    moves: [
      ...moves,
      ...deletions(random, "Job/work"),
      move("suspend work", patch("Job/work", { spec: { suspend: true } }), rest()),
    ],
  };
}

/** The schedule is yearly and its last run long ago, so exactly one Job starts, at once. */
function cronJob(random: Prng, fields: Json): Part {
  const { text, spec, moves } = jobSpecOf(random, "cron", fields);
  const limit = random.int(2);
  const history = { successfulJobsHistoryLimit: limit, failedJobsHistoryLimit: limit };
  return {
    app: "cron",
    entrance: move(
      `CronJob/cron (${text})`,
      create(object("CronJob", "cron", { spec: { schedule: "0 0 1 7 *", jobTemplate: { spec }, ...history } })),
      patch("CronJob/cron", { status: { lastScheduleTime: "2020-07-01T00:00:00Z" } }, "status"),
    ),
    moves: [...moves, ...deletions(random, "CronJob/cron")],
  };
}

export const workloads: readonly Workload[] = [
  replicated("Deployment", "web", (random) => ({ strategy: { type: pick(random, ["RollingUpdate", "Recreate"]) } })),
  replicated("ReplicaSet", "api"),
  replicated("ReplicationController", "old"),
  statefulSet,
  daemonSet,
  job,
  cronJob,
];

/** Pods without an owner. The first by name and age may be protected, and so be in the way of the others. */
export function barePods(random: Prng): Part {
  const isProtected = chance(random, 0.6);
  const resized = { spec: { containers: [{ name: "main", image: "ready", ...cpu("300m") }] } };
  return {
    app: "bare",
    entrance: move(
      `bare pods${isProtected ? ", one protected" : ""}`,
      create(
        barePod("bare-0", tolerances.hasty, { labels: { app: "bare", ...isProtected && refusing("DELETE") } }),
        barePod("bare-1", tolerances.hasty, { labels: { app: "bare" } }),
        barePod("bare-2", { ...tolerances.hasty, ...slowToStop }, { labels: { app: "bare" } }),
      ),
    ),
    moves: [
      move("delete the slow bare pod", remove("Pod/bare-2"), rest()),
      move("give a bare pod more CPU", patch("Pod/bare-1", resized, "resize"), rest()),
    ],
  };
}

/** ConfigMaps that own each other. One may refuse changes, and one may name an owner that is missing. */
export function owners(random: Prng): Part {
  const blocking = (name: string) => ({ ownerReferences: [ownedBy("ConfigMap", name, { blockOwnerDeletion: true })] });
  const missing = { apiVersion: "v1", kind: "ConfigMap", name: "missing", uid: "00000000-0000-4000-8000-000000000000" };
  const trait = pick(random, ["plain", "held", "frozen", "protected"]);
  const traits = {
    plain: {},
    held: hold,
    frozen: { labels: refusing("UPDATE") },
    protected: { labels: refusing("DELETE") },
  };
  const isCycle = chance(random, 0.3);
  const map = (name: string, metadata: Json = {}) => object("ConfigMap", name, {}, metadata);
  return {
    entrance: move(
      `owners (${trait}${isCycle ? ", in a cycle" : ""})`,
      create(
        map("root"),
        map("child-0", { ...blocking("root"), ...traits[trait] }),
        map("child-1", blocking("root")),
        map("leaf", blocking("child-1")),
        map("stray", { ownerReferences: [missing, ...chance(random, 0.5) ? [ownedBy("ConfigMap", "root")] : []] }),
      ),
      ...isCycle ? [patch("ConfigMap/root", { metadata: blocking("leaf") })] : [],
    ),
    moves: [
      ...deletions(random, "ConfigMap/root"),
      ...deletions(random, "ConfigMap/root"),
      ...deletions(random, "ConfigMap/child-1"),
    ],
  };
}

/** A claim that binds, stays pending or names a missing volume, and a pod that uses it. */
export function storage(random: Prng): Part {
  const wish = pick(random, ["fitting", "fitting", "fitting", "too large", "for a missing volume"]);
  const wishes = {
    "fitting": {},
    "too large": { resources: { requests: { storage: "9Gi" } } },
    "for a missing volume": { volumeName: "$NS-missing" },
  };
  const volumeBindingMode = pick(random, ["Immediate", "WaitForFirstConsumer"]);
  const persistentVolumeReclaimPolicy = pick(random, ["Retain", "Delete"]);
  const volumes = [{ name: "store", persistentVolumeClaim: { claimName: "store" } }];
  const key = "PersistentVolumeClaim/store";
  const hasUser = chance(random, 0.7);
  return {
    entrance: move(
      `a claim (${wish}, ${volumeBindingMode}, ${hasUser ? "used" : "unused"})`,
      create(
        object("StorageClass", "$NS-class", {
          provisioner: "example.com",
          volumeBindingMode,
          allowVolumeExpansion: true,
        }),
        volume("disk", "2Gi", { persistentVolumeReclaimPolicy }),
      ),
      rest(),
      create(claim("store", wishes[wish])),
      ...hasUser ? [create(object("Pod", "user", { spec: storyPodSpec({ volumes, ...tolerances.hasty }) }))] : [],
    ),
    moves: [
      move("delete the claim", remove(key), rest()),
      move("delete the volume", remove("PersistentVolume/$NS-disk"), rest()),
      move(
        "lose the volume",
        remove("PersistentVolume/$NS-disk"),
        rest(),
        patch("PersistentVolume/$NS-disk", release),
        rest(3_000),
      ),
      move("delete the class", remove("StorageClass/$NS-class"), rest(3_000)),
      move("delete the claim's pod", remove("Pod/user"), rest()),
      move("resize the claim", patch(key, { spec: { resources: { requests: { storage: "10Gi" } } } }), rest()),
    ],
  };
}

export function service(random: Prng, app: string): Part {
  const publishNotReadyAddresses = chance(random, 0.3);
  const manifest = object("Service", app, {
    spec: { selector: { app }, ports: [{ port: 80 }], publishNotReadyAddresses },
  });
  const replacement = [remove(`Service/${app}`, { propagationPolicy: "Orphan" }), rest(), create(manifest), rest()];
  return {
    entrance: move(`a Service of ${app}`, create(manifest)),
    moves: [move("orphan and replace the Service", ...replacement)],
  };
}

export function budget(random: Prng, app: string): Part {
  const rule = pick(random, [{ minAvailable: 1 }, { minAvailable: "100%" }, { maxUnavailable: 1 }]);
  const spec = { selector: { matchLabels: { app } }, ...rule };
  return {
    entrance: move(`a budget of ${app} ${JSON.stringify(rule)}`, create(object("PodDisruptionBudget", app, { spec }))),
    moves: [],
  };
}

/** A quota that only counts. */
export function accounting(): Part {
  const hard = { "pods": "99", "count/pods": "99", "requests.cpu": "99", "requests.storage": "99Gi" };
  return { entrance: move("a wide quota", create(quota(hard, {}, "wide")), rest()), moves: [] };
}

/** A full quota for the pods of one priority class. With two workloads under it, chance would decide which gets room. */
export function fullQuota(): Part {
  const matchExpressions = [{ scopeName: "PriorityClass", operator: "In", values: ["limited"] }];
  return {
    entrance: move(
      "a quota of two pods",
      create(quota({ pods: "2" }, { scopeSelector: { matchExpressions } })),
      rest(),
    ),
    moves: [],
  };
}
