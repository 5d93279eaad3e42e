/** Plays stories side by side in one cluster: Kubernetes's in real time, or ours in virtual time. */
import { setImmediate } from "node:timers/promises";
import type { Node } from "../../../../api/gen/types.ts";
import type { Json } from "../../../../api/json_value.ts";
import { nodes } from "../../../../api/resources.ts";
import { formatTime } from "../../../../api/time.ts";
import { featuresOf } from "../../../../api/versions/mod.ts";
import { isConflict } from "../../../../client/mod.ts";
import { poll } from "../../../../platform/async/mod.ts";
import { VirtualTime } from "../../../../platform/testing.ts";
import type { Target } from "../../target.ts";
import { type Cluster, startTheirCluster, startVirtualCluster } from "../cluster.ts";
import { sendHeartbeats } from "../heartbeats.ts";
import { node, object, onOwnNodes, replicaSet, template, zoneLabel } from "../manifests.ts";
import { take } from "../play.ts";
import { contains, create, matchesKey, patch, remove, type Step } from "../scenario.ts";
import { refusing } from "./cast.ts";
import { podGcTimers } from "./node_steps.ts";
import { type Outcome, outcomeOf } from "./outcome.ts";
import { attachmentLines, runStorageStandIns } from "./storage_stand_ins.ts";
import { isTimed, rest, type Setting, type Story, type StoryStep } from "./story.ts";
import { formatTimeLine } from "./timed.ts";

/** Returns the outcome of each story, in order. All of them have that setting. */
export type Player = (setting: Setting, stories: readonly Story[]) => Promise<Outcome[]>;

const target: Target = { kubernetesVersion: "1.34", featureGates: [] };
/** A story is at rest when none of its objects has changed for this long. */
const quietMs = 3_000;
/** Kubernetes may bind a claim only at its next periodic pass, and then schedule its pod after a back-off. */
const pendingQuietMs = 8_000;
/** The outcomes of a batch do not count if a pod ever took longer to start, which takes several steps of at most `quietMs`. */
const lagMaxMs = 2 * quietMs;
const lagPeriodMs = 5_000;
const patienceMs = 60_000;
/** The stories start one after another, which spreads their load. */
const staggerMs = 400;
const virtualStepMs = 100;

export const playOnKubernetes: Player = async (setting, stories) => {
  await using stack = new AsyncDisposableStack();
  const cluster = await startTheirCluster(target, stack, setting);
  stack.use(runStorageStandIns(cluster, { provisions: true }));
  return await playAll(cluster, setting, stories, worstLagMs);
};

/** @param lagSeed makes the components' watches lag behind each other */
export function sauropodPlayer(lagSeed?: number): Player {
  return async (setting, stories) => {
    if (!stories.some(isTimed)) return await playOnSauropod(setting, stories, lagSeed);
    // Our controllers sleep while they have nothing to do, so a story would set the times of the others in its cluster.
    const outcomes: Outcome[] = [];
    for (const story of stories) outcomes.push(...await playOnSauropod(setting, [story], lagSeed));
    return outcomes;
  };
}

async function playOnSauropod(setting: Setting, stories: readonly Story[], lagSeed?: number): Promise<Outcome[]> {
  const time = new VirtualTime();
  let isOver = false;
  async function run(): Promise<Outcome[]> {
    await using stack = new AsyncDisposableStack();
    const cluster = await startVirtualCluster(
      time,
      featuresOf(target),
      stack,
      { ...setting, podGc: podGcTimers },
      lagSeed,
    );
    stack.use(runStorageStandIns(cluster, { provisions: false }));
    // Nothing starves in virtual time, and the pods that measure a lag would wake the controllers that a story times.
    return await playAll(cluster, setting, stories, () => Promise.resolve(0));
  }
  async function advance(): Promise<void> {
    while (!isOver) {
      await time.advance(virtualStepMs);
      await setImmediate();
    }
  }
  const [outcomes] = await Promise.all([run().finally(() => isOver = true), advance()]);
  return outcomes;
}

async function playAll(
  cluster: Cluster,
  setting: Setting,
  stories: readonly Story[],
  measureLagMs: typeof worstLagMs,
): Promise<Outcome[]> {
  await using _ = sendHeartbeats(cluster, setting.heartbeatMs);
  await prepare(cluster, setting);
  // The longest stories start first, so that the batch ends sooner. That would bring timed steps into the same phase.
  const order = stories.some(isTimed) ? stories : stories.toSorted((a, b) => durationOf(b) - durationOf(a));
  let isOver = false;
  const playing = Promise.all(stories.map(async (story, i) => {
    await cluster.platform.timers.sleep(order.indexOf(story) * staggerMs);
    return await playStory(cluster, story, `s${i + 1}`);
  })).finally(() => isOver = true);
  const [outcomes, lagMs] = await Promise.all([playing, measureLagMs(cluster, () => isOver)]);
  if (lagMs > lagMaxMs) {
    throw new Error(
      `The cluster took ${Math.round(lagMs)} ms to start a pod. Play fewer stories, or on a less busy machine.`,
    );
  }
  return outcomes;
}

/** Times the start of a ReplicaSet's pod again and again. A starved cluster looks at rest before it is. */
async function worstLagMs(cluster: Cluster, isOver: () => boolean): Promise<number> {
  const { clock, timers } = cluster.platform;
  const { objects } = cluster.observer.scope("s0");
  let worstMs = 0;
  while (!isOver()) {
    const startedAt = clock.monotonic();
    await insist(cluster, "s0", create(replicaSet({ template: template("ready", onOwnNodes) })));
    await waitFor(cluster, () => contains(objects.get("ReplicaSet/web"), { status: { readyReplicas: 1 } }));
    worstMs = Math.max(worstMs, clock.monotonic() - startedAt);
    await insist(cluster, "s0", remove("ReplicaSet/web"));
    await timers.sleep(lagPeriodMs);
  }
  return worstMs;
}

function durationOf({ moves }: Story): number {
  return moves.flatMap(({ steps }) => steps).reduce(
    (sum, step) => sum + ("ms" in step ? Math.max(step.ms, quietMs) : 0),
    0,
  );
}

async function waitFor(cluster: Cluster, holds: () => boolean | Promise<boolean>): Promise<boolean> {
  return await poll(cluster.platform, { timeoutMs: patienceMs, intervalMs: 250 }, holds) === true;
}

/** Takes a step without which the stories would mean nothing. */
async function insist(cluster: Cluster, namespace: string, step: Step): Promise<void> {
  if ("expectations" in step) throw new Error("Stories have no expectations");
  const failure = (await take(step, cluster, { namespace, patienceMs })).find((outcome) => outcome !== "ok");
  if (failure !== undefined) throw new Error(`Cannot prepare ${namespace}: ${failure}`);
}

function storyNode(name: string, { excludesNodes }: Setting, spec: Json = {}, resources: Json = {}): Json {
  const labels = {
    scenario: "$NS",
    [zoneLabel]: "$NS",
    ...excludesNodes && { "node.kubernetes.io/exclude-disruption": "" },
  };
  return node(`$NS-${name}`, labels, spec, resources);
}

/** Creates a namespace and its nodes, and waits until the controllers have made them usable. */
async function settleIn(cluster: Cluster, namespace: string, ownNodes: Json[]): Promise<void> {
  await insist(cluster, namespace, create(object("Namespace", "$NS"), ...ownNodes));
  const { objects } = cluster.observer.scope(namespace);
  const isNew = (each: unknown) => contains(each, { spec: { taints: [{ key: "node.kubernetes.io/not-ready" }] } });
  if (!await waitFor(cluster, () => objects.has("ServiceAccount/default") && !objects.values().some(isNew))) {
    throw new Error(`The controllers do not prepare ${namespace}`);
  }
}

/** Creates what all stories share: priority classes, the policy, and a node that keeps the cluster from looking partitioned. */
async function prepare(cluster: Cluster, setting: Setting): Promise<void> {
  const resourceRules = [{
    apiGroups: [""],
    apiVersions: ["v1"],
    operations: ["*"],
    resources: ["pods", "configmaps"],
  }];
  const matchConstraints = {
    resourceRules,
    objectSelector: { matchExpressions: [{ key: "refuse", operator: "Exists" }] },
  };
  const expression = "(oldObject == null ? object : oldObject).metadata.labels.refuse != request.operation";
  await insist(
    cluster,
    "s0",
    create(
      ...Object.entries({ humble: -10, limited: 0, urgent: 10 }).map(([name, value]) =>
        object("PriorityClass", name, { value })
      ),
      object("ValidatingAdmissionPolicy", "refuse", { spec: { matchConstraints, validations: [{ expression }] } }),
      object("ValidatingAdmissionPolicyBinding", "refuse", {
        spec: { policyName: "refuse", validationActions: ["Deny"] },
      }),
    ),
  );
  await settleIn(cluster, "s0", [storyNode("healthy", setting)]);
  const body = { apiVersion: "v1", ...object("ConfigMap", "probe", {}, { labels: refusing("CREATE") }) };
  const probe = { method: "POST", path: "/api/v1/namespaces/s0/configmaps?dryRun=All", body };
  if (!await waitFor(cluster, async () => (await cluster.server.send(probe)).code === 422)) {
    throw new Error("The policy refuses nothing");
  }
}

async function playStory(cluster: Cluster, { setting, moves }: Story, namespace: string): Promise<Outcome> {
  await settleIn(cluster, namespace, [
    storyNode("a", setting, {}, { "example.com/slot": "1" }),
    storyNode("b", setting, { taints: [{ key: "spare", effect: "PreferNoSchedule" }] }),
  ]);
  // Kubernetes leaves a budget's status stale when only its pods' owner changes, a DaemonSet's when no pod must move, and
  // a Service's endpoints when only a pod's phase changes or its Node is deleted.
  const closing = {
    name: "the end",
    steps: [{ verb: "touch", key: "(PodDisruptionBudget|DaemonSet|Service)/*" } as const, rest()],
  };
  const { clock } = cluster.platform;
  const lines: string[] = [];
  for (const { name, steps } of [...moves, closing]) {
    for (const step of steps) {
      const startedAt = clock.monotonic();
      if (!await takeStoryStep(cluster, namespace, step)) lines.push(`failed: ${step.verb} in "${name}"`);
      else if (step.verb === "time") lines.push(formatTimeLine(name, clock.monotonic() - startedAt));
    }
  }
  return outcomeOf(cluster.observer.scope(namespace), [...lines, ...attachmentLines(cluster, namespace)]);
}

/** @returns false if a request was refused or found no object, or if the story does not come to rest */
async function takeStoryStep(cluster: Cluster, namespace: string, step: StoryStep): Promise<boolean> {
  const { clock, timers } = cluster.platform;
  const succeeds = async (step: Step) =>
    !("expectations" in step) && (await take(step, cluster, { namespace, patienceMs })).every((each) => each === "ok");
  switch (step.verb) {
    case "wait":
      await timers.sleep(step.ms);
      return true;
    case "rest": {
      await timers.sleep(Math.max(step.ms, quietMs));
      const scope = cluster.observer.scope(namespace);
      const hasPending = () => scope.objects.values().some((each) => contains(each, { status: { phase: "Pending" } }));
      const isQuiet = () => clock.monotonic() - scope.changedAt >= (hasPending() ? pendingQuietMs : quietMs);
      // The message of an unschedulable pod counts the nodes of all stories, and so may never stop changing.
      return await waitFor(cluster, isQuiet) || hasPending();
    }
    case "await":
    case "time": {
      const { objects } = cluster.observer.scope(namespace);
      const found = () => objects.entries().find(([key]) => matchesKey(step.key, key))?.[1];
      const options = { timeoutMs: 2 * patienceMs, intervalMs: virtualStepMs };
      return await poll(cluster.platform, options, () => contains(found(), step.until)) === true;
    }
    case "touch":
      await succeeds(patch(step.key, { metadata: { annotations: { touched: `${clock.now()}` } } }));
      return true;
    case "node": {
      const name = `${namespace}-${step.node}`;
      if (step.state === "silent") cluster.kubelet.setState(name, step.state);
      else {
        const status = step.state === "ready" ? "True" : "False";
        const conditions = [{ type: "Ready", status, lastHeartbeatTime: formatTime(clock.now()) }];
        await succeeds(patch(`Node/${name}`, { status: { conditions } }, "status"));
        cluster.kubelet.setState(name, step.state);
      }
      return true;
    }
    case "taint":
      return await waitFor(cluster, () => replaceTaints(cluster, `${namespace}-${step.node}`, step));
    default:
      return await succeeds(step);
  }
}

/** @returns false after a conflict with a controller */
async function replaceTaints(
  { client }: Cluster,
  name: string,
  { taints }: StoryStep & { verb: "taint" },
): Promise<boolean> {
  try {
    const current = await client.get<Node>(nodes, name);
    const kept = (current.spec?.taints ?? []).filter(({ key }) => !key.startsWith("example.com/"));
    await client.update<Node>(nodes, { ...current, spec: { ...current.spec, taints: [...kept, ...taints] } });
    return true;
  } catch (error) {
    if (isConflict(error)) return false;
    throw error;
  }
}
