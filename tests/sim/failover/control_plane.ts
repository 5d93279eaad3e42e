import { createApiServer } from "../../../apiserver/server.ts";
import type { Prng } from "../../../base/prng.ts";
import { createRestClient, createTransport, type RestClient, type Transport } from "../../../client/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { createSimAuthority, type World } from "../../../platform/sim/mod.ts";
import { connectStore, type MemberConfig, type Store } from "../../../store/mod.ts";
import { memberIds, placeOf, SimCluster } from "../cluster.ts";
import { drawSwarm } from "../swarm.ts";
import { StoreHistory } from "./history.ts";
import { RepeatedMessages } from "./repeated_messages.ts";
import { WatchFaults } from "./watch_faults.ts";

/** A promise to clients was broken. */
export class Violation extends Error {
  override readonly name = "Violation";
}

const authority = createSimAuthority("failover");
const adminTls = authority.issue("admin", ["system:masters"]);
/** A healed cluster gets this long for anything that it owes. A lease that a backup saw end gets 60 s after a restore. */
const livenessMs = 90_000;
const pollMs = 100;

/** Three members and some apiservers, each on a machine of its own, and the clients' ways to them. */
export class ControlPlane {
  readonly world: World;
  readonly random: Prng;
  readonly cluster: SimCluster;
  readonly history: StoreHistory;
  readonly repeatedMessages: RepeatedMessages;
  readonly watchFaults: WatchFaults;
  readonly apiServers: string[] = [];
  /** The machines of clients that faults may hit. The machine `operator` is not among them. */
  readonly clientHosts: string[] = [];
  /** The members that some client cannot do without. The first is where a new client learns of the others. */
  readonly neededMembers = new Set<string>([memberIds[0]]);
  readonly operatorStore: Store;
  readonly log: (line: string) => void;
  #violation: string | null = null;

  constructor(world: World, log: (line: string) => void, config: Partial<MemberConfig> & { tickMs: number }) {
    const swarm = { ...drawSwarm(world.seed), forgetShare: 0, failpointRate: 0 };
    const { batchesAppends, quiescentTicks, quiescentRequests } = swarm;
    const quiescence = quiescentTicks === 0
      ? {}
      : { quiescence: { ticks: quiescentTicks, maxRequests: quiescentRequests } };
    const timers = { tickMs: config.tickMs, heartbeatTicks: 2, electionTicks: 6, batchesAppends, ...quiescence };
    this.world = world;
    this.random = world.random.fork();
    this.log = (line) => log(`${world.nowMs.toFixed(1)} ${line}`);
    this.history = new StoreHistory(() => world.nowMs, this.log);
    this.repeatedMessages = new RepeatedMessages(world.random.fork(), () => world.nowMs);
    this.watchFaults = new WatchFaults(world.random.fork(), () => world.nowMs);
    this.cluster = new SimCluster(world, swarm, this.repeatedMessages, null, {
      config: { timers, hashCheckIntervalMs: 0, segmentBytes: 64 * 1024, ...config },
      onStarted: (member) => this.history.follow(member),
    });
    world.network.setDefaultLink({ delayMs: swarm.link.delayMs, jitterMs: swarm.link.jitterMs });
    for (const id of memberIds) this.cluster.start(id);
    this.operatorStore = this.connectStore(world.host("operator").platform);
  }

  /** Starts the apiservers, and waits until they are ready and the store has a leader. */
  async start(apiServers: number): Promise<void> {
    await this.eventually(() => this.cluster.whole && this.cluster.leaderId() !== null ? null : "no member leads");
    for (let number = 1; number <= apiServers; number++) {
      this.apiServers.push(`api${number}`);
      await this.finish(this.#startApiServer(`api${number}`, this.world.host(`api${number}`).platform), "an apiserver");
    }
  }

  /** Starts a member or an apiserver again, unless it runs. */
  revive(name: string): void {
    const host = this.world.host(name);
    if (host.running) return;
    if (this.apiServers.includes(name)) this.background(this.#startApiServer(name, host.restart()));
    else this.cluster.start(name);
  }

  async #startApiServer(name: string, platform: Platform): Promise<void> {
    const server = createApiServer({
      name,
      serviceAccount: { issuer: "https://kubernetes.default.svc", privateKeyPem: "", publicKeyPem: "" },
      serviceCidr: "10.96.0.0/24",
      allowLoopbackEndpoints: true,
      advertise: { address: `10.1.0.${this.apiServers.indexOf(name) + 1}`, port: 6443 },
      timers: { bookmarkMs: 2_000, endpointReconcileMs: 4_000 },
      allowsEverything: true,
      hasNoDefaultRoles: true,
      admissionPlugins: { disable: ["ServiceAccount"] },
    }, { ...platform, store: this.connectStore(platform) });
    await platform.network.http.serve({
      address: `tcp:${name}:6443`,
      tls: { ...authority.issue(name), clientCertificates: true },
      handler: async (request, context) =>
        this.watchFaults.apply(request, await server.handle(request, context), platform.timers),
    });
    await server.ready;
  }

  /** Returns the platform of a client's machine. */
  addClientHost(name: string): Platform {
    this.clientHosts.push(name);
    return this.world.host(name).platform;
  }

  /** @param only the one member to use; by default the client follows the leader */
  connectStore(platform: Platform, only?: string): Store {
    if (only !== undefined) this.neededMembers.add(only);
    return connectStore({
      endpoints: (only === undefined ? memberIds : [only]).map((id) => placeOf(id).clientAddress),
      only: only !== undefined,
      requestTimeoutMs: 1_500,
      watchAt: this.random.int(2) === 0 ? "leader" : "first",
    }, platform);
  }

  transport(platform: Platform, requestTimeoutMs = 4_000, apiServers: readonly string[] = this.apiServers): Transport {
    const endpoints = apiServers.map((name) => `https://${name}:6443`);
    return createTransport({ endpoints, tls: adminTls, requestTimeoutMs }, platform);
  }

  /** All clients have one name, so that equal requests are stored as equal bytes. */
  restClient(transport: Transport): RestClient {
    return createRestClient(transport, { encoding: "json", unmanaged: true, userAgent: "sauropod-judge" });
  }

  /** Notes a violation that a callback has seen. The run ends with the first. */
  violated(what: string): void {
    this.#violation ??= `at ${this.world.nowMs.toFixed(1)} ms: ${what}`;
  }

  /** Runs a client's loop, in which an exception is a violation. */
  background(work: Promise<unknown>): void {
    work.catch((error) => this.violated(error instanceof Violation ? error.message : String(error?.stack ?? error)));
  }

  /** @throws Violation */
  async pass(durationMs: number): Promise<void> {
    const problem = () => this.#violation ?? this.cluster.problem;
    if (await this.world.runUntil(() => problem() !== null, this.world.nowMs + durationMs)) {
      throw new Violation(problem() ?? "");
    }
  }

  /** Runs the world until `problem` returns null. @throws Violation with the problem that outlasts the time limit */
  async eventually(problem: () => string | null): Promise<void> {
    const deadlineMs = this.world.nowMs + livenessMs;
    for (let found = problem(); found !== null; found = problem()) {
      if (this.world.nowMs > deadlineMs) throw new Violation(`after ${livenessMs} ms without faults, ${found}`);
      await this.pass(pollMs);
    }
    await this.pass(0);
  }

  /** Runs the world until `work` has settled. @throws Violation */
  async finish<T>(work: Promise<T>, what: string): Promise<T> {
    let isSettled = false;
    const settled = () => void (isSettled = true);
    work.then(settled, settled);
    await this.eventually(() => isSettled ? null : `${what} has not finished`);
    return await work;
  }
}
