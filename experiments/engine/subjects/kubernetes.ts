/** The control plane of Kubernetes itself on loopback, with simulated nodes in this process. */
import { createRestClient, createTransport } from "../../../client/mod.ts";
import { readKubeconfig } from "../../../client/read_kubeconfig.ts";
import {
  type ComponentState,
  type FaultableCluster,
  FaultFeed,
  type FaultRequest,
  type FaultTable,
  impairedComponents,
  namesIn,
} from "../../../cluster/host/faults/mod.ts";
import {
  clientRateLimitOf,
  type ClusterSpec,
  type ClusterTimers,
  type Instance,
  isReady,
  memberRole,
  timersOf,
  zoneAt,
  zoneLabel,
} from "../../../cluster/model/mod.ts";
import { objectListers } from "../../../cluster/operations/control/mod.ts";
import { applyNodeSettings } from "../../../cluster/operations/lifecycle/mod.ts";
import { failedError, usageError } from "../../../cluster/system/mod.ts";
import { simulatedFaultsOf } from "../../../cluster/wiring/mod.ts";
import { type SimulatedFaults, startHollowNodes } from "../../../kubelet/mod.ts";
import { poll, pollUntil, raceTimeout } from "../../../platform/async/mod.ts";
import { freePorts } from "../../../platform/deno/peer_ports.ts";
import type { Platform } from "../../../platform/mod.ts";
import { etcdMembers } from "../../../store/etcd/test_etcd.ts";
import { apiUsers } from "../clients/api_users.ts";
import type { ClusterDescription } from "../experiment_file/types.ts";
import {
  apiServerFlags,
  isApiServerReady,
  type KubernetesProgram,
  requirePrograms,
  startBoundToThisProcess,
  writeIdentities,
} from "./kubernetes_programs.ts";
import { runIfKilled } from "./live.ts";
import { startOwnBalancer } from "./own_balancer.ts";
import { inProcessFaults, type Subject } from "./subject.ts";
import { liveFields, simulatedCapacity } from "./virtual.ts";

/** The program that stands for each kind of component. */
const programs: Readonly<Record<string, string>> = {
  store: "etcd",
  apiserver: "kube-apiserver",
  "controller-manager": "kube-controller-manager",
  scheduler: "kube-scheduler",
};

const followedFields = [
  "controlPlanes",
  "workers",
  "zones",
  "timers",
  "timerOverrides",
  "clientRateLimits",
  "nodes",
  "nodeCpus",
  "nodeMemory",
];
const startTimeoutMs = 300_000;
/** The pause before a program that has ended is started again. */
const restartMs = 500;
const statusTimeoutMs = 500;

/** @throws CliError if a program is missing */
export function requireKubernetesPrograms(): Promise<void> {
  return requirePrograms(Object.values(programs));
}

export function kubernetesProblems({ given, request }: ClusterDescription): string[] {
  return [
    ...given.filter((name) => ![...followedFields, ...liveFields].includes(name)).map((name) =>
      `--against kubernetes cannot follow ${name}`
    ),
    ...request.nodes?.some(({ isHollow, options }) => isHollow || options)
      ? ["its nodes take only count, labels and taints"]
      : [],
  ];
}

/** @throws CliError for a fault that needs our own code inside the programs */
export function requireKubernetesFault({ verb, targets, options }: FaultRequest): void {
  const names = targets.join(",");
  const isIsolation = verb === "partition" && targets.length === 1 && !options.oneWay &&
    !/\||(^|,)\s*(leader|store|apiserver|scheduler|controller-manager|control-plane)|zone\s*=/.test(names);
  if ((verb === "kill" || verb === "pause" || isIsolation) && !/(^|,)\s*(kubelet|balancer)/.test(names)) return;
  throw usageError(
    "--against kubernetes has kill and pause of nodes, pods and the control plane, and partition of nodes or pods from all others",
  );
}

export async function kubernetesSubject(
  { spec, instances }: Pick<FaultableCluster, "spec" | "instances">,
  { request }: ClusterDescription,
  platform: Platform,
): Promise<Subject> {
  await using stack = new AsyncDisposableStack();
  const directory = await Deno.makeTempDir({ prefix: "sauropod-kubernetes-" });
  stack.use(runIfKilled({ program: "rm", args: ["-rf", directory] }));
  stack.defer(() => Deno.remove(directory, { recursive: true }));
  const timers = timersOf(spec.timers, spec.timerOverrides);
  const plane = stack.use(
    new ControlPlane(instances.filter(({ kind }) => kind in programs), directory, spec, platform),
  );
  const { tls = {} } = readKubeconfig(await Deno.readTextFile(await writeIdentities(directory, plane.ports[0] ?? 0)));
  const urls = plane.ports.map((port) => `https://127.0.0.1:${port}`);
  const connect = (endpoints: readonly string[]) => {
    const transport = stack.adopt(createTransport({ endpoints, tls }, platform), ({ close }) => close());
    return { transport, client: createRestClient(transport, { encoding: "json", userAgent: "sauropod-experiment" }) };
  };
  const probes = urls.map((url) => connect([url]).transport);
  const isServing = async (i: number) => probes[i] !== undefined && await isApiServerReady(probes[i]);
  plane.isServing = isServing;
  await plane.start(
    ["store", "apiserver"],
    async () => (await Promise.all(urls.map((_, i) => isServing(i)))).every(Boolean),
  );
  await plane.start(
    ["controller-manager", "scheduler"],
    async () => (await plane.states()).filter(({ role }) => role === "leader").length === 3,
  );

  const { transport, client } = connect(urls);
  const feed = new FaultFeed();
  const read = (file: string) => Deno.readTextFileSync(`${directory}/${file}`);
  const nodes = startHollowNodes({
    count: spec.workers,
    prefix: "worker",
    address: "127.0.0.1",
    port: 0,
    timers: timers.node,
    tls: { ca: read("ca.crt"), cert: read("server.crt"), key: read("server.key") },
    capacity: simulatedCapacity(request),
    labelsOf: (index) => spec.zones === undefined ? {} : { [zoneLabel]: zoneAt(spec, index) ?? "" },
    podCidrOf: (index) => instances.find(({ worker }) => worker?.number === index + 1)?.worker?.podCidr ?? "",
  }, { ...platform, client: connect(urls).client, simulatedFaults: nodeFaults(feed, instances) });
  stack.defer(() => nodes.stop());
  await nodes.ready;
  // The controller manager untaints new nodes one by one, and until then every pod would go to the first.
  await pollUntil(
    platform,
    { description: "the nodes", timeoutMs: startTimeoutMs, intervalMs: 250 },
    async () => (await objectListers(client).nodes("")).every((node) => isReady(node) && !node.spec?.taints?.length),
  );
  await applyNodeSettings(spec, request.nodes ?? [], client);

  const enforce = (table: FaultTable) => Promise.all([plane.enforce(table), feed.publish(table)]).then(() => {});
  const changeFaults = inProcessFaults(
    { prepare: async () => new Set(), enforce },
    { spec, instances, client },
    platform,
  );
  // Healing cancels the timers of faults that are not over.
  stack.defer(async () => void await changeFaults({ kind: "heal", owner: null }));
  const { major, minor } = await (await transport("/version", { method: "GET", headers: {} })).json();
  const cleanUp = stack.move();
  return {
    system: "kubernetes",
    isShared: false,
    platform,
    client,
    transport,
    dial: null,
    cluster: {
      spec: Object.assign({}, spec, { name: "kubernetes", kubernetesVersion: `${major}.${minor}` }),
      instances,
      states: () => plane.states(),
      ...objectListers(client),
    },
    isSimulated: () => true,
    changeFaults,
    registers: () => apiUsers(urls, tls, platform),
    balancer() {
      const backends = urls.map((url, number) => ({ name: `apiserver-${number}`, url }));
      return startOwnBalancer({ backends, tls, timers: timers.balancer }, platform);
    },
    drive: (work) => work(),
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}

/** The simulated nodes share their connections, so a node whose kubelet is cut off is silenced instead. */
function nodeFaults(feed: FaultFeed, instances: readonly Instance[]): SimulatedFaults {
  const faults = simulatedFaultsOf(feed);
  return {
    ...faults,
    follow: (follower) =>
      faults.follow((state) => {
        const partitions = feed.table.faults.filter(({ verb }) => verb === "partition");
        const links = partitions.flatMap(({ links = [], owner }) => links.map((link) => ({ ...link, owner })));
        const impaired = impairedComponents({ ...feed.table, faults: partitions, links }, instances);
        const cutOff = instances.flatMap(({ name, worker }) => impaired.has(name) ? worker?.node ?? [] : []);
        follower({ ...state, silentNodes: new Set([...state.silentNodes, ...cutOff]) });
      }),
  };
}

/** Without the setting, Kubernetes keeps its own limits. It has no flag that removes them, so `none` sets high ones. */
function rateLimitFlags(spec: ClusterSpec, client: "scheduler" | "controller"): string[] {
  if (spec.clientRateLimits === undefined) return [];
  const { qps, burst } = clientRateLimitOf(spec, client) ?? { qps: 5_000, burst: 5_000 };
  return [`--kube-api-qps=${qps}`, `--kube-api-burst=${burst}`];
}

class ControlPlane implements AsyncDisposable {
  readonly ports: readonly number[];
  /** Asks an apiserver whether it is ready. */
  isServing: (number: number) => Promise<boolean | undefined> = async () => false;
  readonly #instances: readonly Instance[];
  readonly #directory: string;
  readonly #spec: ClusterSpec;
  readonly #timers: ClusterTimers;
  readonly #platform: Platform;
  readonly #etcd: ReturnType<typeof etcdMembers>;
  readonly #running = new Map<string, KubernetesProgram>();
  readonly #etcdRoles = new Map<number, Pick<ComponentState, "role" | "detail">>();
  /** The apiservers that have been ready since their start. */
  readonly #started = new WeakSet<KubernetesProgram>();
  /** The programs that must stay down, are stopped, or are stopped because they have no power. */
  #held = { down: new Set<string>(), stopped: new Set<string>(), off: new Set<string>() };
  #isClosed = false;

  constructor(instances: readonly Instance[], directory: string, spec: ClusterSpec, platform: Platform) {
    this.#instances = instances;
    this.#directory = directory;
    this.#spec = spec;
    const timers = this.#timers = timersOf(spec.timers, spec.timerOverrides);
    this.#platform = platform;
    const count = instances.filter(({ kind }) => kind === "store").length;
    const { tickMs, electionTicks } = timers.store;
    this.#etcd = etcdMembers(count, directory, [
      `--heartbeat-interval=${tickMs}`,
      `--election-timeout=${tickMs * electionTicks}`,
    ]);
    this.ports = freePorts(count);
  }

  #argsOf({ kind, number }: Instance): readonly string[] {
    const { node, leaderElection: lease } = this.#timers;
    const port = this.ports[number] ?? 0;
    if (kind === "store") return this.#etcd[number]?.args ?? [];
    if (kind === "apiserver") {
      const tolerations = ["not-ready", "unreachable"].map((taint) =>
        `--default-${taint}-toleration-seconds=${Math.ceil(node.podEvictionMs / 1_000)}`
      );
      return [...apiServerFlags(port, this.#etcd.map(({ url }) => url)), ...tolerations];
    }
    // Each talks to the apiserver of its own control plane, as with kubeadm.
    const common = [
      ...["--kubeconfig=kubeconfig", `--master=https://127.0.0.1:${port}`, "--secure-port=0"],
      `--leader-elect-lease-duration=${lease.leaseDurationMs}ms`,
      `--leader-elect-renew-deadline=${lease.renewDeadlineMs}ms`,
      `--leader-elect-retry-period=${lease.retryPeriodMs}ms`,
      ...rateLimitFlags(this.#spec, kind === "scheduler" ? "scheduler" : "controller"),
    ];
    return kind === "scheduler" ? common : [
      ...common,
      ...[
        "--root-ca-file=ca.crt",
        "--service-account-private-key-file=sa.key",
        "--flex-volume-plugin-dir=flex-volumes",
      ],
      `--node-monitor-period=${node.monitorPeriodMs}ms`,
      `--node-monitor-grace-period=${node.monitorGraceMs}ms`,
      `--node-eviction-rate=${1_000 / node.evictionIntervalMs}`,
    ];
  }

  /** Starts a program, and starts it again whenever it ends, as a kubelet would. It dies with this process. */
  #spawn(instance: Instance): void {
    const { name, kind } = instance;
    if (
      this.#isClosed || this.#held.down.has(name) || this.#held.off.has(name) ||
      this.#running.get(name)?.hasEnded === false
    ) return;
    const program = startBoundToThisProcess(programs[kind] ?? "", this.#argsOf(instance), this.#directory);
    this.#running.set(name, program);
    if (kind === "store") this.#etcdRoles.delete(instance.number);
    void program.ended.then(() =>
      this.#isClosed || this.#platform.timers.schedule(restartMs, () => this.#spawn(instance))
    );
  }

  /** @throws CliError if a program ends, or they are not ready in time */
  async start(kinds: readonly string[], haveStarted: () => Promise<boolean>): Promise<void> {
    const own = this.#instances.filter(({ kind }) => kinds.includes(kind));
    for (const instance of own) this.#spawn(instance);
    const started = own.map(({ name, kind }) => ({ kind, program: this.#running.get(name) }));
    const failed = () => started.find(({ program }) => program?.hasEnded);
    const isOver = await poll(
      this.#platform,
      { timeoutMs: startTimeoutMs, intervalMs: 250 },
      async () => failed() !== undefined || await haveStarted(),
    );
    const { kind = "", program } = failed() ?? started.at(-1) ?? {};
    if (isOver && failed() === undefined) return;
    throw failedError(`${programs[kind]} does not start: ${program?.stderrTail.trim().split("\n").at(-1)}`);
  }

  async enforce(table: FaultTable): Promise<void> {
    const down = namesIn(table, "component", "down");
    const off = namesIn(table, "component", "off");
    // A stopped process closes no connection, as a machine without power does not. It is killed when the power returns.
    const stopped = namesIn(table, "component", "paused", "off");
    const killed = namesIn(table, "component", "killed", "down");
    const rebooted = this.#held.off.difference(off);
    this.#held = { down, stopped, off };
    await Promise.all(this.#instances.map(async (instance) => {
      const program = this.#running.get(instance.name);
      if (killed.has(instance.name) || rebooted.has(instance.name)) await program?.[Symbol.asyncDispose]();
      else program?.signal(stopped.has(instance.name) ? "SIGSTOP" : "SIGCONT");
      if (!killed.has(instance.name)) this.#spawn(instance);
    }));
  }

  states(): ReturnType<FaultableCluster["states"]> {
    return Promise.all(this.#instances.map(async ({ name, kind, number }) => {
      const program = this.#running.get(name);
      const pid = program?.hasEnded === false ? program.pid : null;
      const isStopped = this.#held.stopped.has(name);
      if (pid === null) return { name, pid, role: "", state: "down" };
      if (isStopped) return { name, pid, role: "", state: "paused" };
      if (kind === "store") {
        const known = await this.#etcdRole(number);
        return { name, pid, role: "", state: known === undefined ? "starting" : "ready", ...known };
      }
      if (kind === "apiserver" && program !== undefined && !this.#started.has(program)) {
        const isReady = await raceTimeout(this.#platform.timers, statusTimeoutMs, this.isServing(number), () => false);
        if (!isReady) return { name, pid, role: "", state: "starting" };
        this.#started.add(program);
      }
      return { name, pid, role: program?.hasAcquiredLease ? "leader" : "", state: "ready" };
    }));
  }

  /** Returns undefined until a new process has responded. */
  async #etcdRole(number: number): Promise<Pick<ComponentState, "role" | "detail"> | undefined> {
    const request = { method: "POST", body: "{}", signal: AbortSignal.timeout(statusTimeoutMs) };
    const status = await fetch(`${this.#etcd[number]?.url}/v3/maintenance/status`, request).then((response) =>
      response.json()
    ).catch(() => null);
    // A busy member answers late, and is taken to be as it last said.
    if (status?.header === undefined) return this.#etcdRoles.get(number);
    const known = {
      role: memberRole({ memberId: status.header.member_id, leaderId: status.leader ?? "" }),
      detail: `term ${status.raftTerm}, commit ${status.raftIndex}`,
    };
    this.#etcdRoles.set(number, known);
    return known;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#running.values()].map((program) => program[Symbol.asyncDispose]()));
  }
}
