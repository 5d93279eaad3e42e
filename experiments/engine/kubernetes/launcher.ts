/** Starts etcd and Kubernetes's programs for `chaos run` and `bench`, and keeps them running as a kubelet would. */
import { must } from "../../../base/assert.ts";
import { type ClosableTransport, createTransport, type Transport } from "../../../client/mod.ts";
import { readKubeconfig } from "../../../client/read_kubeconfig.ts";
import { ensureHome } from "../../../cluster/directory/mod.ts";
import { InstancePool } from "../../../cluster/host/supervisor/mod.ts";
import type { ComponentKind, Instance } from "../../../cluster/model/mod.ts";
import { type Command, failedError, syncFileSystem } from "../../../cluster/system/mod.ts";
import { poll, raceTimeout } from "../../../platform/async/mod.ts";
import { etcdMemberFlags, etcdVersion } from "../../../platform/deno/peer_etcd.ts";
import type { Platform, TlsIdentity } from "../../../platform/mod.ts";
import { makeScratchDirectory, type ScratchDirectory } from "../scratch_directory.ts";
import {
  apiServerFlags,
  controllerManagerFlags,
  etcdFlags,
  kubeadmApiServerFlags,
  type ProgramFlags,
  schedulerFlags,
  withFlags,
} from "./flags.ts";
import type { PortRole, ProgramHosts } from "./hosts.ts";
import { writeIdentities } from "./identities.ts";
import { type BalancerArguments, type ProgramStatus, statusChangeOf } from "./program_log.ts";
import { isProgramKind, KubernetesProgram, type ProgramKind, programOfKind } from "./programs.ts";
import { ownCommand } from "./subprocess.ts";

export interface LaunchConfig {
  /** The members of etcd, apiservers, schedulers and controller managers, and perhaps a balancer in front of them. */
  readonly instances: readonly Instance[];
  /** It comes from {@linkcode makeProgramDirectory}. */
  readonly directory: string;
  readonly hosts: ProgramHosts;
  /** They replace kubeadm's of the same names. */
  readonly flags: ProgramFlags;
  readonly balancerTimers?: BalancerArguments["timers"];
  readonly signal?: AbortSignal | undefined;
  /** Is called with each line that a program logs. */
  readonly onLine?: (instance: Instance, line: string) => void;
  /** Is called when a program exits, with a sentence that has its last error. */
  readonly onEnded?: (why: string) => void;
}

const startTimeoutMs = 300_000;
const readyPollMs = 100;
/** A kubelet takes about this long to notice that a container has ended. */
const restartDelayMs = 500;
const defaultGraceMs = 30_000;

/** Creates a directory beside those of Sauropod's clusters, so that both systems sync to the same disk. */
export async function makeProgramDirectory(prefix = ".kubernetes-"): Promise<ScratchDirectory> {
  await using stack = new AsyncDisposableStack();
  const directory = stack.use(await makeScratchDirectory({ dir: await ensureHome(), prefix }));
  await Deno.mkdir(`${directory.path}/run`);
  stack.move();
  return directory;
}

export function isApiServerReady(transport: Transport): Promise<boolean> {
  return transport("/readyz", { method: "GET", headers: {} })
    .then(async (response) => await response.text() === "ok")
    .catch(() => false);
}

/** Resolves when every program is ready, and each elected kind has a leader. @throws CliError if one does not start */
export async function launchKubernetes(config: LaunchConfig, platform: Platform): Promise<LaunchedKubernetes> {
  const { instances, directory, hosts } = config;
  const apiServers = instances.filter(({ kind }) => kind === "apiserver");
  const front = must(instances.find(({ kind }) => kind === "balancer") ?? apiServers[0], "there is an apiserver");
  const addresses = apiServers.map(({ name }) => hosts.addressOf(name, "api").host);
  const kubeconfig = await writeIdentities(directory, hosts.localPortOf(front.name, "api"), addresses);
  const { tls = {} } = readKubeconfig(await Deno.readTextFile(kubeconfig));
  const access = { kubeconfig, tls, url: `https://127.0.0.1:${hosts.localPortOf(front.name, "api")}` };
  await using stack = new AsyncDisposableStack();
  const launched = stack.use(new LaunchedKubernetes(config, access, await etcdVersion() ?? "", platform));
  await launched.start();
  // The kernel would otherwise write the new files back during a measurement, and hold up etcd's syncs.
  await syncFileSystem(directory);
  stack.move();
  return launched;
}

export interface KubernetesAccess {
  /** The path of an administrator's kubeconfig, and its contents. It leads to the balancer if there is one. */
  readonly kubeconfig: string;
  readonly url: string;
  readonly tls: Partial<TlsIdentity>;
}

export class LaunchedKubernetes implements AsyncDisposable {
  readonly access: KubernetesAccess;
  readonly etcdVersion: string;
  readonly pool: InstancePool;
  readonly #config: LaunchConfig;
  readonly #platform: Platform;
  readonly #programs = new Map<string, KubernetesProgram>();
  readonly #statuses = new Map<string, ProgramStatus>();
  readonly #closed = new AbortController();
  readonly #readinessPolls = new Set<Promise<unknown>>();
  #firstEnd: string | undefined;

  constructor(config: LaunchConfig, access: KubernetesAccess, etcdVersion: string, platform: Platform) {
    this.access = access;
    this.etcdVersion = etcdVersion;
    this.#config = config;
    this.#platform = platform;
    this.pool = new InstancePool({
      spawn: (instance) => this.#spawn(instance),
      end: (instances, graceMs = defaultGraceMs) => this.#each(instances, (program) => this.#end(program, graceMs)),
      kill: (instances) => this.#each(instances, (program) => program[Symbol.asyncDispose]()),
      leastRestartDelayMs: restartDelayMs,
    }, platform);
  }

  /** Returns the URL at which this process reaches a member of etcd or an apiserver, whatever partitions there are. */
  localUrlOf({ name, kind }: Instance): string {
    const { hosts } = this.#config;
    return kind === "store"
      ? `http://127.0.0.1:${hosts.localPortOf(name, "client")}`
      : `https://127.0.0.1:${hosts.localPortOf(name, "api")}`;
  }

  termOf(name: string): number | undefined {
    return this.#statuses.get(name)?.term;
  }

  /** The clients of the apiservers start after those, or they would back off. */
  async start(): Promise<void> {
    const { instances } = this.#config;
    await this.#startAll(instances.filter(({ kind }) => kind === "store" || kind === "apiserver"));
    await this.#startAll(instances);
  }

  async #startAll(instances: readonly Instance[]): Promise<void> {
    await this.pool.reconcile(instances);
    const awaited = () => {
      const statuses = this.pool.statuses();
      const leaderless = (kind: string) => !statuses.some((each) => each.kind === kind && each.role === "leader");
      return statuses.find(({ ready, kind, role }) => !ready || role === "standby" && leaderless(kind));
    };
    const waiting = { timeoutMs: startTimeoutMs, intervalMs: readyPollMs, signal: this.#config.signal };
    await poll(this.#platform, waiting, () => this.#firstEnd !== undefined || awaited() === undefined);
    if (this.#firstEnd !== undefined) throw failedError(this.#firstEnd);
    const name = awaited()?.name;
    if (name === undefined) return;
    throw failedError(`${name} is not ready after ${startTimeoutMs / 1_000} s: ${this.#programs.get(name)?.lastError}`);
  }

  #spawn(instance: Instance): number {
    const { name, kind } = instance;
    const { hosts, directory, onLine, onEnded } = this.#config;
    const command = this.#commandOf(instance);
    // The kernel kills the program when this process ends. Entering a namespace would undo that, so it comes last.
    const bound = { program: "setpriv", args: ["--pdeathsig=KILL", command.program, ...command.args] };
    const placed = hosts.commandOn(name, bound);
    const report = (change: Partial<ProgramStatus>) => {
      const status = { ready: false, role: "", ...this.#statuses.get(name), ...change };
      this.#statuses.set(name, status);
      this.pool.report({ name, pid: program.pid, ready: status.ready, role: status.role, detail: "" });
    };
    const program = new KubernetesProgram(placed.program, placed.args, directory, {
      detached: true,
      onLine(line) {
        const change = statusChangeOf(kind, line);
        if (change !== null) report(change);
        onLine?.(instance, line);
      },
    });
    this.#programs.set(name, program);
    this.#statuses.delete(name);
    void program.ended.then(() => {
      if (this.#closed.signal.aborted) return;
      const why = `${isProgramKind(kind) ? programOfKind[kind] : name} has ended: ${program.lastError}`;
      this.#firstEnd ??= why;
      this.pool.exited(name, { pid: program.pid });
      onEnded?.(why);
    });
    if (kind === "apiserver") this.#pollReadiness(instance, program, () => report({ ready: true }));
    // A program that holds no election logs nothing that tells of its readiness.
    else if (command.args.includes("--leader-elect=false")) queueMicrotask(() => report({ ready: true }));
    return program.pid;
  }

  #pollReadiness(instance: Instance, program: KubernetesProgram, onReady: () => void): void {
    const endpoints = [this.localUrlOf(instance)];
    const transport: ClosableTransport = createTransport({ endpoints, tls: this.access.tls }, this.#platform);
    const waiting = { timeoutMs: Infinity, intervalMs: readyPollMs, signal: this.#closed.signal };
    void program.ended.then(transport.close);
    const polling = poll(this.#platform, waiting, async () => program.hasEnded || await isApiServerReady(transport))
      .then(() => program.hasEnded || onReady(), () => {})
      .finally(() => {
        transport.close();
        this.#readinessPolls.delete(polling);
      });
    this.#readinessPolls.add(polling);
  }

  #ofKind(kind: ComponentKind): Instance[] {
    return this.#config.instances.filter((each) => each.kind === kind);
  }

  #urlOf({ name }: Instance, role: PortRole): string {
    const { host, port } = this.#config.hosts.addressOf(name, role);
    return `${role === "api" ? "https" : "http"}://${host}:${port}`;
  }

  #commandOf(instance: Instance): Command {
    const { kind } = instance;
    if (!isProgramKind(kind)) return ownCommand("balancer_main.ts", JSON.stringify(this.#balancerArguments(instance)));
    const program = programOfKind[kind];
    return { program, args: withFlags(this.#defaultFlagsOf(instance, kind), this.#config.flags[program]) };
  }

  /** Each program uses the others of its own control plane. An apiserver that is alone uses all members of etcd. */
  #defaultFlagsOf(instance: Instance, kind: ProgramKind): string[] {
    const members = this.#ofKind("store");
    const apiServers = this.#ofKind("apiserver");
    const isOwn = ({ number }: Instance) => number === instance.number;
    if (kind === "store") {
      const urls = members.map((each) => ({ client: this.#urlOf(each, "client"), peer: this.#urlOf(each, "peer") }));
      return [...etcdMemberFlags(urls, instance.number), ...etcdFlags(this.etcdVersion)];
    }
    if (kind === "apiserver") {
      const { host, port } = this.#config.hosts.addressOf(instance.name, "api");
      const used = apiServers.length === 1 ? members : members.filter(isOwn);
      return [...apiServerFlags(port, used.map((each) => this.#urlOf(each, "client")), host), ...kubeadmApiServerFlags];
    }
    const url = this.#urlOf(must(apiServers.find(isOwn), "its control plane has an apiserver"), "api");
    return kind === "scheduler" ? schedulerFlags(url) : controllerManagerFlags(url);
  }

  #balancerArguments(balancer: Instance): BalancerArguments {
    const addressOf = (each: Instance) => this.#urlOf(each, "api").replace("https://", "tcp:");
    return {
      listen: addressOf(balancer),
      backends: this.#ofKind("apiserver").map((each) => ({
        name: each.name,
        address: addressOf(each),
        url: this.#urlOf(each, "api"),
      })),
      timers: must(this.#config.balancerTimers, "a balancer has timers"),
    };
  }

  async #each(instances: readonly Instance[], action: (program: KubernetesProgram) => Promise<void>): Promise<void> {
    await Promise.all(instances.flatMap(({ name }) => this.#programs.get(name) ?? []).map(action));
  }

  async #end(program: KubernetesProgram, graceMs: number): Promise<void> {
    program.signal("SIGTERM");
    await raceTimeout(this.#platform.timers, graceMs, program.ended, () => {});
    await program[Symbol.asyncDispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed.abort();
    this.pool.abandon();
    await Promise.all([...this.#programs.values()].map((program) => program[Symbol.asyncDispose]()));
    await Promise.all(this.#readinessPolls);
  }
}
