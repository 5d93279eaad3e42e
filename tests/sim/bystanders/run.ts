/** One seed of a whole cluster, with its kubelets and a profile's unchanged timers, whose faults must spare the healthy. */
import type { Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { diskClasses } from "../../../api/local_classes.ts";
import { isPodReady } from "../../../api/pods.ts";
import { nodes, pods, storageClasses } from "../../../api/resources.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import { type ClusterTimers, type TimerProfile, timersOf } from "../../../cluster/model/mod.ts";
import { type SimCluster, startSimCluster } from "../../../cluster/sim/mod.ts";
import { pick } from "../../kit/random.ts";
import { beginFault, cutsWorkersOff, endFaults, workersOf } from "./faults.ts";
import { History } from "./history.ts";
import { describe, type Episode, judge, recoveryMs, seconds } from "./judge.ts";
import { drawPlan, type Plan, type TimedFault, tolerationMs } from "./plan.ts";

export class BystandersFailure extends Error {
  override readonly name = "BystandersFailure";
}

export interface BystandersReport {
  readonly seed: number;
  readonly profile: string;
  readonly faults: readonly string[];
  /** The harm that the faults explain, which shows that they were long enough to do some. */
  readonly notReady: number;
  readonly evicted: number;
}

const episodesPerSeed = 2;
const databases = 2;
const image = "sauropod.dev/pause:1";

export interface BystandersOptions {
  readonly onLog?: (line: string) => void;
  /** Replaces the cluster and the episodes that the seed would draw. */
  readonly script?: Shape & { readonly plans: readonly Plan[] };
}

interface Shape {
  readonly profile: TimerProfile;
  readonly controlPlanes: number;
  readonly workers: number;
}

function drawShape(random: Prng): Shape {
  return {
    // The slower profiles have more virtual time to simulate, and more to spare.
    profile: pick(random, ["fast", "fast", "fast", "fast", "fast", "fast", "network", "upstream"] as const),
    controlPlanes: pick(random, [1, 3, 3, 3, 3, 5]),
    // With more than six workers, the components no longer renew their Leases at the same moments.
    workers: pick(random, [2, 3, 3, 4, 5, 7]),
  };
}

export async function runBystandersSeed(
  seed: number,
  { script, ...options }: BystandersOptions = {},
): Promise<BystandersReport> {
  const random = prng(seed);
  const { profile, controlPlanes, workers } = script ?? drawShape(random);
  const timers = timersOf(profile);
  await using cluster = await startSimCluster({ seed, controlPlanes, workers, timers: profile, ...options });
  const run = new Run(cluster, timers, workers + databases);
  for (const each of diskClasses) await cluster.client.create(storageClasses, each);
  await cluster.apply(applications(workers, timers));
  const problems = await run.recover();
  for (let i = 0; i < (script?.plans.length ?? episodesPerSeed) && problems.length === 0; i++) {
    await run.wait(random.next() * 2 * timers.node.heartbeatMs);
    problems.push(...await run.play(script?.plans[i] ?? drawPlan(random, cluster, timers)));
  }
  const { changes } = run.history;
  for (const each of changes) options.onLog?.(describe(each));
  if (problems.length > 0) {
    const heading = `deno task sim --bystanders --seed ${seed} (${profile}, ${controlPlanes} control planes)`;
    throw new BystandersFailure([heading, ...run.faults, ...problems].join("\n  "));
  }
  const count = (kind: string) => changes.filter((each) => each.kind === kind).length;
  return { seed, profile, faults: run.faults, notReady: count("NotReady"), evicted: count("evicted") };
}

/** Returns an application without disks, and one with them that leaves a lost node sooner under the slower profiles. */
function applications(replicas: number, timers: ClusterTimers): KubeObject[] {
  const workload = (kind: string, name: string, spec: object, podSpec: object = {}) => ({
    apiVersion: "apps/v1",
    kind,
    metadata: { name },
    spec: {
      ...spec,
      selector: { matchLabels: { app: name } },
      template: {
        metadata: { labels: { app: name } },
        spec: { containers: [{ name, image }], ...podSpec },
      },
    },
  });
  const claim = {
    metadata: { name: "data" },
    spec: {
      accessModes: ["ReadWriteOnce"],
      storageClassName: "zonal-disk",
      resources: { requests: { storage: "1Gi" } },
    },
  };
  const toleration = {
    key: "node.kubernetes.io/unreachable",
    operator: "Exists",
    effect: "NoExecute",
    tolerationSeconds: tolerationMs(timers) / 1_000,
  };
  const database = { replicas: databases, podManagementPolicy: "Parallel", volumeClaimTemplates: [claim] };
  return [
    workload("Deployment", "web", { replicas }),
    workload("StatefulSet", "db", database, { tolerations: [toleration] }),
  ];
}

class Run {
  readonly history: History;
  readonly faults: string[] = [];
  readonly #cluster: SimCluster;
  readonly #timers: ClusterTimers;
  #podCount: number;

  constructor(cluster: SimCluster, timers: ClusterTimers, podCount: number) {
    this.#cluster = cluster;
    this.#timers = timers;
    this.#podCount = podCount;
    this.history = new History(cluster);
  }

  /** Plays an episode, and returns its problems. */
  async play({ workers, controlPlane, gapMs }: Plan): Promise<string[]> {
    const cluster = this.#cluster;
    const { node, leaderElection } = this.#timers;
    const startMs = cluster.clock.nowMs;
    let healedAtMs: number | undefined;
    const before = this.#terms();
    if (workers !== undefined) await this.#hold(workers);
    for (const name of workers?.machines ?? []) await this.#addPodForNewLabel(name);
    if (gapMs !== undefined) {
      cluster.chaos.heal();
      healedAtMs = cluster.clock.nowMs;
      await this.wait(gapMs);
    }
    if (controlPlane !== undefined) await this.#hold(controlPlane);
    await endFaults(cluster, controlPlane);
    const isApiCutOff = controlPlane !== undefined && cutsWorkersOff(controlPlane, cluster);
    const cutOff = isApiCutOff ? workersOf(cluster) : workers?.machines ?? [];
    const episode: Episode = {
      startMs,
      cutOff,
      areAllCutOff: cutOff.length === workersOf(cluster).length,
      healedAtMs: isApiCutOff ? cluster.clock.nowMs : healedAtMs ?? cluster.clock.nowMs,
      hitControlPlane: controlPlane !== undefined,
    };
    // A new controller manager would take this long to blame a node.
    await this.wait(leaderElection.leaseDurationMs + node.monitorGraceMs + 2 * node.monitorPeriodMs);
    const unrecovered = await this.recover();
    const hidden = this.#terms().filter(({ leader, transitions }, i) =>
      leader !== before[i]?.leader && transitions === before[i]?.transitions
    );
    return [
      ...judge(episode, this.history.changes, this.#timers),
      ...unrecovered,
      ...hidden.map(({ kind }) => `the ${kind}'s Lease does not show that another process leads`),
    ];
  }

  #terms() {
    return (["scheduler", "controller-manager"] as const).map((kind) => {
      const process = this.#cluster.machines.find((each) => each.kind === kind && each.leads);
      const transitions = this.history.transitions.get(`kube-${kind}`);
      return { kind, leader: `${process?.name} ${process?.starts}`, transitions };
    });
  }

  /** Gives a node that is cut off a label and a pod that needs it. Its kubelet learns of the two in any order. */
  async #addPodForNewLabel(nodeName: string): Promise<void> {
    const { client } = this.#cluster;
    const name = `labelled-${++this.#podCount}`;
    const labels = { [name]: "true" };
    await client.patch(nodes, { name: nodeName }, "merge", { metadata: { labels } });
    await client.create<Pod>(pods, {
      metadata: { name, namespace: "default" },
      spec: { nodeName, nodeSelector: labels, tolerations: [{ operator: "Exists" }], containers: [{ name, image }] },
    });
  }

  /** Waits until every node and pod is ready, and returns the problem if that takes too long. */
  async recover(): Promise<string[]> {
    const { history } = this;
    const unready = () => {
      const workers = workersOf(this.#cluster);
      const last = (node: string, suffix: string) =>
        history.changes.findLast((each) => each.node === node && each.kind.endsWith(suffix))?.kind;
      const missing = this.#podCount - history.pods.length;
      return [
        ...workers.filter((node) => last(node, "Ready") !== "Ready" || last(node, "tainted") !== "untainted"),
        ...history.pods.filter((pod) => !isPodReady(pod)).map(({ metadata }) => metadata?.name),
        ...missing > 0 ? [`${missing} missing pods`] : [],
      ];
    };
    await this.wait(recoveryMs(this.#timers), () => unready().length === 0);
    return unready().length === 0 ? [] : [`${seconds(this.#cluster.clock.nowMs)}: not ready: ${unready().join(", ")}`];
  }

  async #hold(fault: TimedFault): Promise<void> {
    const durationMs = Math.ceil(fault.forMs);
    const { nowMs } = this.#cluster.clock;
    this.faults.push(`${seconds(nowMs)} to ${seconds(nowMs + durationMs)}: ${fault.verb} ${fault.machines.join(",")}`);
    await beginFault(this.#cluster, fault, durationMs);
    await this.wait(durationMs);
  }

  async wait(durationMs: number, isDone = () => false): Promise<void> {
    const { clock } = this.#cluster;
    const endMs = clock.nowMs + durationMs;
    await this.#cluster.until(() => {
      this.history.follow();
      return clock.nowMs >= endMs || isDone();
    }, { within: Math.ceil(durationMs) + 1_000 });
  }
}
