/**
 * Real controller managers and schedulers lose and regain their Leases, while a user taints nodes and scales pods. Each
 * deletion and binding must be right by a state that the store has had during its leader's term.
 */
import type { Pod, ReplicaSet } from "../../../api/gen/types.ts";
import { nodes, pods, replicaSets } from "../../../api/resources.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import type { RestClient, Transport } from "../../../client/mod.ts";
import { controllerManagerLease, startControllerManager } from "../../../controllers/mod.ts";
import { startHollowNodes } from "../../../kubelet/hollow_nodes.ts";
import type { Platform } from "../../../platform/mod.ts";
import { createSimAuthority } from "../../../platform/sim/mod.ts";
import { startScheduler } from "../../../scheduler/mod.ts";
import { pick } from "../../kit/random.ts";
import { ControlPlane, Violation } from "./control_plane.ts";
import { electionTimers, takeLease } from "./elections.ts";
import type { FailoverJudge } from "./judge.ts";
import { Nemesis } from "./nemesis.ts";
import { findUnfinished, mayBind, mayDelete, stateAt, statesBetween } from "./workload_state.ts";

/** A deletion of a pod, or its binding to `node`, that the API has accepted. */
interface Action {
  readonly host: string;
  readonly pod: string;
  readonly node: string | undefined;
  /** The store's revisions when the Lease was asked for, and when the action was sent. */
  readonly termRevision: number;
  readonly revision: number;
}

const nodeNames = ["node-1", "node-2"];
const barePodNames = ["p1", "p2", "p3"];
const replicasMax = 3;
/** Together the nodes have room for all pods, and neither has alone. */
const podsPerNode = 3;

export const judgeLeaders: FailoverJudge = async (world, log) => {
  const plane = new ControlPlane(world, log, { tickMs: 80 });
  const { random, history } = plane;
  await plane.start(1);
  const actions: Action[] = [];
  startNodes(plane);
  for (const host of ["manager1", "manager2"].slice(random.int(3) === 0 ? 0 : 1)) startManager(plane, host, actions);
  for (const host of ["scheduler1", "scheduler2"].slice(random.int(3) === 0 ? 0 : 1)) {
    const platform = plane.addClientHost(host);
    const clients = recordingClients(plane, platform, host, actions, () => scheduler?.isLeader === true);
    const config = { identity: host, seed: world.seed, schedulerName: "default-scheduler", timers: electionTimers };
    const scheduler: { readonly isLeader: boolean } = startScheduler(config, { ...platform, ...clients });
  }
  await plane.eventually(() => stateAt(history, Infinity).nodes.length < nodeNames.length ? "a node is missing" : null);

  const { platform } = world.host("operator");
  const user = plane.restClient(plane.transport(platform));
  let isHealed = false;
  const editing = (async () => {
    while (!isHealed) {
      await edit(plane, user).catch((error) => plane.log(`the user's request failed: ${error}`));
      await platform.timers.sleep(random.next() * 600);
    }
  })();
  const nemesis = new Nemesis(plane);
  const ownFaults = {
    "taken Lease": () => takeLease(user, controllerManagerLease.name),
    "taken scheduler's Lease": () => takeLease(user, "kube-scheduler"),
  };
  await nemesis.run({ durationMs: 12_000, faultMsMax: pick(random, [3_000, 8_000]), ownFaults });
  isHealed = true;
  await plane.finish(editing, "the user's last request");
  await removeTaintsUntilFinished(plane, user);
  if (random.int(2) === 0) await removeTaintsBetweenTerms(plane, user);
  for (const action of actions) {
    const { pod, node, termRevision, revision } = action;
    const states = statesBetween(history, termRevision, revision);
    if (node === undefined ? mayDelete(pod, states) : mayBind(pod, node, states)) continue;
    const what = node === undefined ? "deletion" : "binding";
    throw new Violation(`no state of the store during the term allows this ${what}: ${JSON.stringify(action)}`);
  }
  const bindings = actions.filter(({ node }) => node !== undefined).length;
  return { judged: { bindings, deletions: actions.length - bindings }, faults: nemesis.counts };
};

/** @throws Violation */
function removeTaintsUntilFinished(plane: ControlPlane, user: RestClient): Promise<void> {
  return plane.eventually(() => {
    const state = stateAt(plane.history, Infinity);
    // A request of unknown outcome may bring a taint back, so they are removed for as long as there are any.
    for (const { metadata, spec } of state.nodes) {
      if (spec?.taints?.some(({ key }) => key === "user")) setTaint(user, metadata?.name ?? "", null).catch(() => {});
    }
    return findUnfinished(state);
  });
}

/**
 * The manager sees taints, loses its Lease, and leads again after their removal, which its hanging watches do not show.
 * Random faults seldom bring that about while a pod still runs. @throws Violation
 */
async function removeTaintsBetweenTerms(plane: ControlPlane, user: RestClient): Promise<void> {
  const setTaints = (effect: string | null) =>
    plane.finish(Promise.allSettled(nodeNames.map((name) => setTaint(user, name, effect))), "a change of taints");
  const gapMs = electionTimers.leaseDurationMs + 3 * electionTimers.retryPeriodMs;
  await setTaints("NoExecute");
  await plane.pass(200);
  plane.watchFaults.holdOpenWatches(gapMs);
  await plane.finish(takeLease(user, controllerManagerLease.name), "a change of the Lease");
  await setTaints(null);
  await plane.pass(gapMs);
  await removeTaintsUntilFinished(plane, user);
}

function setTaint(user: RestClient, name: string, effect: string | null): Promise<unknown> {
  return user.patch(nodes, { name }, "merge", { spec: { taints: effect && [{ key: "user", effect }] } });
}

/** Makes one random change, which may well be refused. */
async function edit({ random, history }: ControlPlane, user: RestClient): Promise<unknown> {
  const state = stateAt(history, Infinity);
  const tolerationSeconds = 1 + random.int(3);
  const spec = {
    containers: [{ name: "c", image: "sauropod.dev/pause:1" }],
    terminationGracePeriodSeconds: 1,
    tolerations: [{ key: "user", operator: "Exists", effect: "NoExecute", tolerationSeconds }],
  };
  const draw = random.int(10);
  if (draw < 5) {
    const node = pick(random, state.nodes);
    const effect = node.spec?.taints?.length ? null : pick(random, ["NoExecute", "NoExecute", "NoSchedule"]);
    return await setTaint(user, node.metadata?.name ?? "", effect);
  }
  if (draw < 8) {
    const metadata = { name: pick(random, barePodNames), namespace: "default" };
    return await user.create<Pod>(pods, { metadata, spec });
  }
  const target = { name: "web", namespace: "default" };
  const replicas = random.int(replicasMax + 1);
  if (state.replicaSets.length > 0) {
    if (random.int(4) === 0) return await user.delete(replicaSets, target.name, target.namespace);
    return await user.patch(replicaSets, target, "merge", { spec: { replicas } });
  }
  const labels = { app: "web" };
  return await user.create<ReplicaSet>(replicaSets, {
    metadata: target,
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  });
}

function startNodes(plane: ControlPlane): void {
  const platform = plane.addClientHost("nodes");
  const { ready } = startHollowNodes({
    count: nodeNames.length,
    prefix: "node",
    address: "10.2.0.1",
    port: 10250,
    tls: createSimAuthority("nodes").issue("nodes"),
    timers: { heartbeatMs: 3_000, monitorGraceMs: 9_000 },
    capacity: { pods: String(podsPerNode) },
    podCidrOf: (index) => `10.3.${index}.0/24`,
  }, { ...platform, client: plane.restClient(withoutEvents(plane.transport(platform))) });
  plane.background(ready);
}

function startManager(plane: ControlPlane, host: string, actions: Action[]): void {
  const platform = plane.addClientHost(host);
  let role = "standby";
  startControllerManager({
    identity: host,
    controllers: [
      "node-lifecycle-controller",
      "replicaset-controller",
      "garbage-collector-controller",
      "pod-garbage-collector-controller",
    ],
    clusterCaPem: "CA",
    timers: { ...electionTimers, nodeMonitorPeriodMs: 1_000, nodeMonitorGraceMs: 9_000, podEvictionMs: 2_000 },
    onRole: (next) => void (role = next),
  }, { platform, ...recordingClients(plane, platform, host, actions, () => role === "leader") });
}

/** Returns a component's clients, which note its deletions and bindings of pods, and the term of each. */
function recordingClients(
  plane: ControlPlane,
  platform: Platform,
  host: string,
  actions: Action[],
  isLeader: () => boolean,
): { client: RestClient; electionClient: RestClient } {
  const { history } = plane;
  const requests = withoutEvents(plane.transport(platform));
  const elections = plane.transport(platform, 500);
  let askedAtRevision = 0;
  let termRevision = 0;
  return {
    electionClient: plane.restClient((path, init) => {
      if (init.method !== "GET" && !isLeader()) askedAtRevision = history.revision;
      return elections(path, init);
    }),
    client: plane.restClient(async (path, init) => {
      // A request that is sent after the term has ended still belongs to it.
      if (isLeader()) termRevision = askedAtRevision;
      const sent = { host, termRevision, revision: history.revision };
      const [, pod, binding] = /\/pods\/([^/?]+)(\/binding)?/.exec(path) ?? [];
      const node = binding && JSON.parse(fromUtf8(init.body ?? new Uint8Array())).target.name;
      const response = await requests(path, init);
      if (pod !== undefined && response.ok && (binding || init.method === "DELETE")) {
        actions.push({ ...sent, pod, node });
      }
      return response;
    }),
  };
}

/** Events decide nothing, and storing them would be most of the work. */
function withoutEvents(transport: Transport): Transport {
  return async (path, init) => path.includes("/events") ? Response.json({}) : await transport(path, init);
}
