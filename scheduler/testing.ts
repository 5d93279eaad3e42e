/** Builders and random clusters for tests and benches. */
import type { Node, Pod, PodSpec, Taint } from "../api/gen/types.ts";
import { featuresOf } from "../api/versions/mod.ts";
import type { Prng } from "../base/prng.ts";
import type { Profile } from "./core/profile.ts";
import { type ScoringStrategy, strategyTypes } from "./plugins/scoring_strategy.ts";
import { profileWithUserPlugins } from "./plugins/settings.ts";

export interface NodeOptions {
  readonly allocatable?: Record<string, string>;
  readonly labels?: Record<string, string>;
  readonly taints?: Taint[];
  readonly unschedulable?: boolean;
}

export function node(name: string, options: NodeOptions = {}): Node {
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name, labels: { "kubernetes.io/hostname": name, ...options.labels } },
    spec: {
      ...(options.taints === undefined ? {} : { taints: options.taints }),
      ...(options.unschedulable === undefined ? {} : { unschedulable: options.unschedulable }),
    },
    status: { allocatable: { cpu: "4", memory: "8Gi", pods: "110", ...options.allocatable } },
  };
}

export interface PodOptions {
  readonly requests?: Record<string, string>;
  readonly spec?: Partial<PodSpec>;
  readonly labels?: Record<string, string>;
  readonly namespace?: string;
  readonly uid?: string;
  readonly phase?: string;
}

export function pod(name: string, options: PodOptions = {}): Pod {
  const namespace = options.namespace ?? "default";
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name,
      namespace,
      uid: options.uid ?? `uid-${namespace}-${name}`,
      resourceVersion: "1",
      ...(options.labels === undefined ? {} : { labels: options.labels }),
    },
    spec: {
      schedulerName: "default-scheduler",
      containers: [{
        name: "c",
        image: "i",
        ...(options.requests === undefined ? {} : { resources: { requests: options.requests } }),
      }],
      ...options.spec,
    },
    status: { phase: options.phase ?? "Pending" },
  };
}

export function choose<T>(random: Prng, items: readonly [T, ...T[]]): T {
  return items[random.int(items.length)] ?? items[0];
}

const zones = ["a", "b", "c"] as const;
const effects = ["NoSchedule", "NoExecute", "PreferNoSchedule", "PreferNoSchedule"] as const;

export function randomTaints(random: Prng): Taint[] {
  return Array.from({ length: random.int(3) }, () => ({
    key: `t${random.int(3)}`,
    value: `v${random.int(2)}`,
    effect: choose(random, effects),
  }));
}

/** Generates a node that occasionally has zero, huge (beyond 2^53 / 100 bytes) or missing resources. */
export function randomNode(random: Prng, name: string): Node {
  const odd = random.int(12);
  const allocatable: Record<string, string> = {
    cpu: odd === 0 ? "0" : choose(random, ["500m", "1", "2", "4", "16", "1930m", "3999m"]),
    memory: odd === 1
      ? "0"
      : odd === 2
      ? "120Ti"
      : choose(random, ["1Gi", "2Gi", "8Gi", "64Gi", "7890123Ki", "3333333333"]),
    pods: `${random.int(4) === 0 ? random.int(6) : 110}`,
    "ephemeral-storage": choose(random, ["10Gi", "100Gi"]),
    ...(random.int(3) === 0 ? { "example.com/gpu": `${random.int(4)}` } : {}),
  };
  if (odd === 3) delete allocatable["memory"];
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      name,
      labels: { zone: choose(random, zones), "kubernetes.io/hostname": name, size: `${random.int(9)}` },
    },
    spec: {
      ...(random.int(3) === 0 ? { taints: randomTaints(random) } : {}),
      ...(random.int(10) === 0 ? { unschedulable: true } : {}),
    },
    status: { allocatable },
  };
}

export function randomPod(random: Prng, name: string): Pod {
  const requests: Record<string, string> = {};
  if (random.int(4) !== 0) requests["cpu"] = choose(random, ["0", "1m", "50m", "100m", "333m", "1", "2500m"]);
  if (random.int(4) !== 0) {
    requests["memory"] = choose(random, ["0", "1Mi", "64Mi", "100M", "1Gi", "777777777", "30Ti"]);
  }
  if (random.int(8) === 0) requests["ephemeral-storage"] = choose(random, ["1Gi", "50Gi"]);
  if (random.int(8) === 0) requests["example.com/gpu"] = `${random.int(4)}`;
  if (random.int(30) === 0) requests["example.com/fpga"] = `${random.int(2)}`;
  const spec: Partial<PodSpec> = { priority: random.int(3) };
  if (random.int(3) === 0) {
    spec.tolerations = Array.from(
      { length: 1 + random.int(2) },
      () =>
        random.int(4) === 0
          ? { operator: "Exists" }
          : { key: `t${random.int(3)}`, operator: "Equal", value: `v${random.int(2)}` },
    );
  }
  if (random.int(5) === 0) spec.nodeSelector = { zone: choose(random, zones) };
  if (random.int(4) === 0) {
    spec.affinity = {
      nodeAffinity: {
        ...(random.int(2) === 0 ? {} : {
          requiredDuringSchedulingIgnoredDuringExecution: {
            nodeSelectorTerms: Array.from({ length: 1 + random.int(2) }, () =>
              random.int(4) === 0
                ? {
                  matchFields: [{ key: "metadata.name", operator: "In", values: [`n${random.int(12)}`] }],
                }
                : {
                  matchExpressions: [
                    choose(random, [
                      { key: "zone", operator: "NotIn", values: ["a"] },
                      { key: "size", operator: "Gt", values: ["3"] },
                      { key: "size", operator: "Exists" },
                      { key: "missing", operator: "DoesNotExist" },
                    ]),
                  ],
                }),
          },
        }),
        preferredDuringSchedulingIgnoredDuringExecution: Array.from({ length: random.int(3) }, () => ({
          weight: 1 + random.int(100),
          preference: { matchExpressions: [{ key: "zone", operator: "In", values: [choose(random, zones)] }] },
        })),
      },
    };
  }
  const built = pod(name, { requests, spec });
  const container = built.spec?.containers[0];
  if (container !== undefined && random.int(8) === 0) {
    container.ports = [{
      containerPort: 80,
      hostPort: 8000 + random.int(2),
      ...(random.int(2) === 0 ? { hostIP: `127.0.0.${random.int(2)}` } : {}),
    }];
  }
  return built;
}

export function randomStrategy(random: Prng): ScoringStrategy {
  const names = ["cpu", "memory", "ephemeral-storage", "example.com/gpu", "example.com/fpga"];
  const corners = new Set(Array.from({ length: 1 + random.int(5) }, () => choose(random, [0, 100, random.int(101)])));
  return {
    type: choose(random, strategyTypes),
    resources: names.filter(() => random.int(3) > 0).map((name) => ({
      name,
      weight: choose(random, [1, 1 + random.int(100)]),
    })),
    shape: [...corners].sort((a, b) => a - b).map((utilization) => ({ utilization, score: random.int(11) })),
  };
}

/** Generates a profile with a scoring strategy and weights, of a version with either balance score. */
export function randomProfile(random: Prng): Profile {
  const weights = { NodeResourcesFit: 1 + random.int(9), NodeResourcesBalancedAllocation: 1 + random.int(9) };
  const settings = { schedulerName: "default-scheduler", weights, args: { scoringStrategy: randomStrategy(random) } };
  return profileWithUserPlugins([], settings, featuresOf({ kubernetesVersion: choose(random, ["1.34", "1.36"]) }));
}

/** Adds a random label and namespace to a pod, and sometimes a deletion timestamp, affinity or spread constraints. */
export function withRandomTerms(random: Prng, plain: Pod): Pod {
  const app = () => `app${random.int(3)}`;
  const some = <T>(oneIn: number, make: () => T) =>
    random.int(oneIn) === 0 ? Array.from({ length: 1 + random.int(2) }, make) : [];
  const podSelectorFields = () => ({
    labelSelector: { matchLabels: { app: app() } },
    topologyKey: choose(random, ["zone", "size", "kubernetes.io/hostname", "kubernetes.io/hostname", "rack"]),
  });
  const term = () => ({
    ...podSelectorFields(),
    ...choose(random, [{}, {}, { namespaces: ["other"] }, { namespaceSelector: {} }]),
  });
  const rules = () => ({
    requiredDuringSchedulingIgnoredDuringExecution: some(8, term),
    preferredDuringSchedulingIgnoredDuringExecution: some(
      4,
      () => ({ weight: 1 + random.int(3), podAffinityTerm: term() }),
    ),
  });
  const topologySpreadConstraints = some(3, () => ({
    ...podSelectorFields(),
    maxSkew: 1 + random.int(2),
    minDomains: 1 + random.int(4),
    whenUnsatisfiable: choose(random, ["DoNotSchedule", "ScheduleAnyway"]),
    nodeAffinityPolicy: choose(random, ["Honor", "Ignore"]),
    nodeTaintsPolicy: choose(random, ["Honor", "Ignore"]),
  }));
  const ending = random.int(10) === 0 ? { deletionTimestamp: "2026-01-01T00:00:00Z" } : {};
  const affinity = { ...plain.spec?.affinity, podAffinity: rules(), podAntiAffinity: rules() };
  return {
    ...plain,
    metadata: {
      ...plain.metadata,
      namespace: choose(random, ["default", "default", "other"]),
      labels: { app: app() },
      ...ending,
    },
    spec: { containers: [], ...plain.spec, affinity, topologySpreadConstraints },
  };
}
