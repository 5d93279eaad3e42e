/** The subject `kubernetes`: its own programs as kubeadm lays them out, behind our balancer, with simulated nodes. */
import { createRestClient, createTransport } from "../../../client/mod.ts";
import { type FaultableCluster, FaultFeed } from "../../../cluster/host/faults/mod.ts";
import { findFuseProblem } from "../../../cluster/host/volumes/mod.ts";
import { isReady, timersOf } from "../../../cluster/model/mod.ts";
import { objectListers } from "../../../cluster/operations/control/mod.ts";
import { applyNodeSettings } from "../../../cluster/operations/lifecycle/mod.ts";
import { hostEnvironment } from "../../../cluster/system/mod.ts";
import { pollUntil } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { apiUsers } from "../clients/api_users.ts";
import { passiveTransport } from "../clients/connections.ts";
import type { ClusterDescription } from "../experiment_file/types.ts";
import { MemberDisks } from "../kubernetes/disks.ts";
import { ProgramFaultEnforcer } from "../kubernetes/enforcer.ts";
import { doubtsOnEtcd } from "../kubernetes/etcd_version.ts";
import { flagsOfCluster } from "../kubernetes/flags.ts";
import { launchKubernetes, makeProgramDirectory } from "../kubernetes/launcher.ts";
import { startProgramNetwork } from "../kubernetes/network.ts";
import { startNodes } from "../kubernetes/nodes.ts";
import { isProgramKind } from "../kubernetes/programs.ts";
import { runIfKilled } from "../run_if_killed.ts";
import { requireKubernetesEffects } from "./kubernetes_limits.ts";
import { type BalancerChange, inProcessFaults, type Subject } from "./subject.ts";
import { simulatedCapacity } from "./virtual.ts";

const nodesTimeoutMs = 300_000;

export async function kubernetesSubject(
  { spec, instances }: Pick<FaultableCluster, "spec" | "instances">,
  { request, kubernetesFlags }: ClusterDescription,
  signal: AbortSignal,
  platform: Platform,
): Promise<Subject> {
  await using stack = new AsyncDisposableStack();
  const { path: directory } = stack.use(await makeProgramDirectory());
  const programs = instances.filter(({ kind }) => isProgramKind(kind) || kind === "balancer");
  const members = programs.filter(({ kind }) => kind === "store");
  const network = stack.use(await startProgramNetwork(programs, directory, platform));
  const fuseProblem = await findFuseProblem();
  const mountPoints = new Map(fuseProblem === null ? members.map(({ name, number }) => [name, `etcd-${number}`]) : []);
  const disks = stack.use(new MemberDisks(mountPoints, directory, network, platform));
  await disks.mountAll();
  const balancerChanges: BalancerChange[] = [];
  const kubernetes = stack.use(
    await launchKubernetes({
      instances: programs,
      directory,
      hosts: network,
      flags: flagsOfCluster(spec, kubernetesFlags),
      balancerTimers: timersOf(spec.timers, spec.timerOverrides).balancer,
      signal,
      onLine({ kind }, line) {
        if (kind === "balancer" && line.startsWith('{"wallMs"')) balancerChanges.push(JSON.parse(line));
      },
    }, platform),
  );
  const { url, tls, kubeconfig } = kubernetes.access;
  const transport = stack.adopt(createTransport({ endpoints: [url], tls }, platform), ({ close }) => close());
  const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-experiment" });
  const listers = objectListers(client);

  const feed = new FaultFeed();
  stack.use(
    await startNodes({ spec, instances, directory, capacity: simulatedCapacity(request), feed }, kubernetes, platform),
  );
  // The controller manager untaints new nodes one by one, and until then every pod would go to the first.
  await pollUntil(
    platform,
    { description: "the nodes", timeoutMs: nodesTimeoutMs, intervalMs: 250, signal },
    async () => (await listers.nodes("")).every((node) => isReady(node) && !node.spec?.taints?.length),
  );
  await applyNodeSettings(spec, request.nodes ?? [], client);

  const enforcer = stack.use(new ProgramFaultEnforcer({ kubernetes, directory, network, disks, feed }, platform));
  const changeFaults = inProcessFaults(enforcer, { spec, instances, client }, platform);
  // Healing cancels the timers of faults that are not over.
  stack.defer(async () => void await changeFaults({ kind: "heal", owner: null }));
  const { major, minor } = await (await transport("/version", { method: "GET", headers: {} })).json();
  const apiServerUrls = programs.filter(({ kind }) => kind === "apiserver").map((each) => kubernetes.localUrlOf(each));
  // A command of a `run` step gets this name, and must not find a cluster of Sauropod's under it.
  const name = `kubernetes-${platform.random.uuid().slice(0, 8)}`;
  const cleanUp = stack.move();
  return {
    system: "kubernetes",
    isShared: false,
    platform,
    client,
    transport,
    registers: () => apiUsers(apiServerUrls, tls, platform),
    async balancer() {
      // A run on a cluster that is used again must not see the changes of the runs before it.
      balancerChanges.length = 0;
      return {
        connect: () => passiveTransport(url, tls, platform),
        history: async () => ({ changes: balancerChanges, caveats: [] }),
        [Symbol.dispose]() {},
      };
    },
    access: {
      kubeconfig,
      environment: () => ({
        ...hostEnvironment(),
        ETCDCTL_ENDPOINTS: members.map((each) => kubernetes.localUrlOf(each)).join(),
      }),
      runIfKilled,
    },
    dial: null,
    isSimulated: () => true,
    cluster: {
      spec: Object.assign({}, spec, { name, kubernetesVersion: `${major}.${minor}` }),
      instances,
      states: async () => enforcer.states(),
      ...listers,
    },
    changeFaults(change) {
      if (change?.kind === "add") requireKubernetesEffects(change.faults ?? [], instances);
      return changeFaults(change);
    },
    etcdVersion: kubernetes.etcdVersion,
    doubts: [
      ...doubtsOnEtcd(kubernetes.etcdVersion),
      ...fuseProblem === null ? [] : [{
        code: "etcd-keeps-page-cache" as const,
        text: `A loss of power keeps what etcd has not synced, because ${fuseProblem.says}.`,
      }],
    ],
    drive: (work) => work(),
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}
