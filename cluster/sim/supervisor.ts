import type { Member } from "../../store/mod.ts";
import { must } from "../../base/assert.ts";
import { createRestClient, createTransport, type Transport } from "../../client/mod.ts";
import type { RestClient } from "../../client/types.ts";
import { Mutex } from "../../platform/async/mod.ts";
import { DiskFaults, faultyDisk } from "../../platform/faults/mod.ts";
import type { PeerIdentity, Platform, TlsIdentity } from "../../platform/mod.ts";
import { readSimCertificate, type SimAuthority, type World } from "../../platform/sim/portable.ts";
import type { ClusterControl } from "../operations/control/mod.ts";
import { certificatesOf, type ClusterSpec, type Instance, instancesOf, timersOf, topologyOf } from "../model/mod.ts";
import type { FaultTable } from "../host/faults/mod.ts";
import { FaultFeed, noFaults } from "../host/faults/mod.ts";
import { withoutMember } from "../operations/reshape/portable.ts";
import type { ComponentStatus, Versions } from "../host/supervisor/mod.ts";
import { InstancePool, releaseLeaseOf } from "../host/supervisor/portable.ts";
import type { InstanceContext } from "../wiring/mod.ts";
import { apiTransport } from "../wiring/portable.ts";
import type { ApiLink } from "./abridged/api_link.ts";
import type { AbridgedControlPlane } from "./abridged/control_plane.ts";
import { createDirectClient } from "./abridged/direct_client.ts";
import { type RunningComponent, simComponentStarters, type SimSettings } from "./components.ts";
import { SimProcess } from "./process.ts";
import { SimWorkerPool } from "./worker_pool.ts";

export interface SimEnvironment extends SimSettings {
  readonly world: World;
  readonly authority: SimAuthority;
  readonly platform: Platform;
  /** The prefix of every host name, so that several clusters can share a world. */
  readonly prefix: string;
  /** Lets the table of faults reach the disks. It costs every write a few promises, so it is off by default. */
  readonly hasFaultyDisks?: boolean | undefined;
  /** Returns the time before which an instance does not start, on its host's monotonic clock. */
  readonly startsAtMs?: ((instance: Instance) => number) | undefined;
  readonly abridged?: AbridgedControlPlane | undefined;
}

const adminAgent = "sauropod-sim";
/** All simulated machines run the same program, so its version does not matter. */
const simulatedVersions: Versions = { sauropod: "simulated", kubernetes: "simulated", deno: "simulated" };

/** One machine's supervisor, which runs the real instance pool on simulated processes. */
export class SimSupervisor {
  spec: ClusterSpec;
  pool: InstancePool;
  readonly control: ClusterControl;
  readonly #site: SimEnvironment;
  readonly #workers: SimWorkerPool;
  readonly #processes = new Map<string, SimProcess>();
  /** The feed of each instance's present process. */
  readonly #feeds = new Map<string, FaultFeed>();
  #faults = noFaults;
  #adminLink: ApiLink | undefined;
  #wanted: { readonly spec: ClusterSpec; readonly processes: readonly SimProcess[] } | undefined;

  constructor(site: SimEnvironment, spec: ClusterSpec) {
    this.#site = site;
    this.spec = spec;
    this.pool = this.#newPool();
    const changeMutex = new Mutex();
    this.control = {
      platform: withOwnSockets(site.platform, site.prefix),
      directory: "/cluster",
      readSpec: async () => this.spec,
      changeSpec: async (change) => this.spec = change(this.spec),
      issueCertificates: async () => {}, // `identity` issues them on demand.
      processesOf: simulatedInstances,
      status: async () => ({ components: this.pool.statuses(), versions: simulatedVersions }),
      faults: async () => this.#faults,
      reload: () => changeMutex.run(() => this.pool.reconcile(simulatedInstances(this.spec))),
      replace: (name) => changeMutex.run(() => this.pool.replace(name)),
      inDirectory: (work) => work(),
    };
    this.#workers = new SimWorkerPool(this.control);
  }

  get processes(): readonly SimProcess[] {
    const { spec } = this;
    if (this.#wanted?.spec !== spec) {
      this.#wanted = { spec, processes: simulatedInstances(spec).map((instance) => this.#processOf(instance)) };
    }
    return this.#wanted.processes;
  }

  get abridged(): AbridgedControlPlane | undefined {
    return this.#site.abridged;
  }

  /** Returns the running members of the store. */
  members(): Member[] {
    return this.processes.filter(({ kind }) => kind === "store").flatMap(({ current }) => current?.member ?? []);
  }

  /** The processes by the names of their instances, which for a worker differ from those of its host. */
  get processesByInstance(): ReadonlyMap<string, SimProcess> {
    return this.#processes;
  }

  async publishFaults(table: FaultTable): Promise<void> {
    this.#faults = table;
    for (const feed of this.#feeds.values()) await feed.publish(table);
  }

  /** Records that this process's machine loses its power now, so that the next kubelet on it finds no containers. */
  notePowerLoss(process: SimProcess): void {
    const node = simulatedInstances(this.spec).find(({ name }) => this.#processes.get(name) === process)?.worker?.node;
    if (node === undefined) return;
    const powerLostAtMs = { ...this.#faults.powerLostAtMs, [node]: process.host.platform.clock.now() };
    this.#faults = { ...this.#faults, powerLostAtMs };
  }

  /** Returns the nodes that have ended their pods for a shutdown. */
  shutDownNodes(): Iterable<string> {
    return this.#feeds.values().flatMap((feed) => feed.shutDownNodes);
  }

  startAll(): void {
    this.pool.start(simulatedInstances(this.spec));
  }

  /** Replaces the pool by one that inherits the processes, as an upgrade does. @returns their last statuses */
  handOver(): ComponentStatus[] {
    const statuses = this.pool.statuses();
    this.pool.abandon();
    this.pool = this.#newPool();
    this.pool.start(simulatedInstances(this.spec), statuses);
    return statuses;
  }

  /** Issues the certificate defined under this name, or else a node certificate for the Node of that name. */
  identity(name: string): TlsIdentity {
    const defined = certificatesOf(this.spec).find(({ file }) => file === name);
    const { commonName, organizations } = defined ??
      { commonName: `system:node:${name}`, organizations: ["system:nodes"] };
    return this.#site.authority.issue(commonName, organizations);
  }

  /** Returns a client for the given endpoints, by default all apiservers. Like a user's, it sends ordinary requests. */
  client(identity: string, endpoints?: readonly string[], platform = this.#site.platform): RestClient {
    const tls = this.identity(identity);
    const transport = endpoints === undefined
      ? apiTransport({ currentSpec: () => this.spec, platform }, { tls, streamsWrites: false })
      : createTransport({ endpoints, tls }, platform);
    return createRestClient(transport, { encoding: "json", userAgent: adminAgent });
  }

  /** Returns the administrator's client and its transport, which make direct calls if the simulation is abridged. */
  adminAccess(): { readonly client: RestClient; readonly transport: Transport } {
    const { abridged, platform } = this.#site;
    const tls = this.identity("admin");
    const transport = apiTransport({ currentSpec: () => this.spec, platform }, { tls, streamsWrites: false });
    const clientOver = (each: Transport) => createRestClient(each, { encoding: "json", userAgent: adminAgent });
    if (abridged === undefined) return { client: clientOver(transport), transport };
    // The faults of the balancer's links are those of the administrator's.
    const client = createDirectClient(this.#adminLink ??= abridged.link("balancer", platform), {
      caller: { peer: peerOf(tls), manager: adminAgent },
      overNetwork: transport,
      clientOver,
    });
    return { client, transport: client.transport };
  }

  async start(
    instance: Instance,
    platform: Platform,
    reportRole: InstanceContext["reportRole"],
  ): Promise<RunningComponent> {
    const startsInMs = (this.#site.startsAtMs?.(instance) ?? 0) - platform.clock.monotonic();
    const waitMs = Math.max(startsInMs, this.#workers.bootWaitMs(instance));
    if (waitMs > 0) await platform.timers.sleep(waitMs);
    const faults = new FaultFeed(this.#faults);
    this.#feeds.set(instance.name, faults);
    const diskFaults = new DiskFaults(platform);
    faults.follow(({ disks }) =>
      void (diskFaults.condition = disks.find((each) => each.component === instance.name) ?? null)
    );
    const disk = this.#site.hasFaultyDisks ? faultyDisk(platform.disk, diskFaults) : platform.disk;
    const context: InstanceContext = {
      spec: this.spec,
      currentSpec: () => this.spec,
      instance,
      timers: timersOf(this.spec.timers, this.spec.timerOverrides),
      platform: withOwnSockets({ ...platform, disk }, this.#site.prefix),
      faults,
      dataDirectory: "",
      identity: (name) => this.identity(name),
      reportRole,
    };
    const { abridged, writesAllObjects = false } = this.#site;
    const start = must(simComponentStarters[instance.kind], "only those are wanted");
    if (abridged === undefined) return await start(context, this.#site, this.#workers);
    if (instance.kind === "apiserver") return await abridged.startApiServer(context, this.#site);
    if (instance.kind === "store") {
      const suspendable = abridged.election.platformOf(instance.name, context.platform);
      return await start({ ...context, platform: suspendable }, this.#site, this.#workers);
    }
    const link = abridged.link(instance.name, platform);
    return await start(
      {
        ...context,
        // Proxies and the model of requests read only EndpointSlices.
        ...!writesAllObjects &&
          { spec: { ...this.spec, controllers: ["-endpoints", ...this.spec.controllers ?? ["*"]] } },
        directClient: (tls, overNetwork, clientOver) =>
          createDirectClient(link, {
            caller: { peer: peerOf(tls) },
            overNetwork,
            clientOver,
            keepsAllEvents: writesAllObjects,
          }),
      },
      this.#site,
      this.#workers,
    );
  }

  #newPool(): InstancePool {
    const { platform } = this.#site;
    return new InstancePool({
      spawn: (instance) => this.#processOf(instance).spawn(),
      end: async (instances, graceMs) =>
        void await Promise.all(instances.map((each) => this.#processOf(each).stop(platform.timers, graceMs))),
      kill: async (instances, withoutPower) => {
        for (const instance of instances) {
          if (withoutPower.has(instance.name)) this.#processOf(instance).powerOff({ silent: true });
          this.#processOf(instance).exit(137);
        }
      },
      onMemberRemoved: ({ name }) => void this.control.changeSpec(withoutMember(name)).then(this.control.reload),
      onEnded: (instance) => void releaseLeaseOf(instance, this.spec, () => this.client("admin"), platform),
    }, platform);
  }

  #processOf(instance: Instance): SimProcess {
    return this.#processes.getOrInsertComputed(instance.name, () => {
      const machine = this.spec.joined === undefined ? "" : `@${topologyOf(this.spec).local.name}`;
      const { world, prefix } = this.#site;
      return new SimProcess(instance, world.host(prefix + (instance.worker?.node ?? instance.name + machine)), this);
    });
  }
}

function peerOf({ cert }: TlsIdentity): PeerIdentity {
  return must(readSimCertificate(cert), "the simulator has issued it").peer;
}

function simulatedInstances(spec: ClusterSpec): Instance[] {
  return instancesOf(spec).filter(({ kind }) => kind in simComponentStarters);
}

/** Prefixes Unix socket addresses, which are relative to a cluster, because a world has only one address space. */
function withOwnSockets(platform: Platform, prefix: string): Platform {
  const { frames } = platform.network;
  const own = (address: string) => address.replace(/^unix:/, `unix:${prefix}`);
  return {
    ...platform,
    network: {
      ...platform.network,
      frames: {
        dial: (address, options) => frames.dial(own(address), options),
        listen: (address, options, accept) => frames.listen(own(address), options, accept),
      },
    },
  };
}
