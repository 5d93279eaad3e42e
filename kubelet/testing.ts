/** A node agent in the simulator, with a minimal API, for tests of what pods go through. */
import type { Node, PodCondition, PodStatus } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { ApiError, failure } from "../api/status.ts";
import { formatTime } from "../api/time.ts";
import { defaultFeatures } from "../api/versions/mod.ts";
import type { RestClient } from "../client/mod.ts";
import { createMetrics } from "../platform/metrics.ts";
import type { Platform } from "../platform/mod.ts";
import { createWorld } from "../platform/sim/mod.ts";
import type { EvictionConfig } from "./eviction/eviction_manager.ts";
import type { HandlerDeps } from "./handlers.ts";
import { timingsOf } from "./kubelet.ts";
import { kubeletMetrics } from "./metrics.ts";
import { NodeAgent, type NodeAgentConfig, type NodeAgentDeps, type PodObject } from "./node_agent.ts";
import { admitAtStart, podHandlers } from "./pod_handlers.ts";
import { HollowRuntime } from "./runtime/hollow.ts";
import type { ContainerRuntime, RuntimeContainer } from "./runtime/types.ts";
import { createSimulatedVolumes } from "./volumes/simulated.ts";

export function podOf(name: string, spec: object = {}, more: object = {}): PodObject {
  const metadata = { name, namespace: "n", uid: name, resourceVersion: "1" };
  return { metadata, spec: { nodeName: "node", containers: [{ name: "c", image: "i" }], ...spec }, ...more };
}

/** A hollow runtime that reports its starts, and whose containers of the image `stubborn` ignore SIGTERM. */
export class TestRuntime extends HollowRuntime {
  onStart: (container: RuntimeContainer, others: readonly RuntimeContainer[]) => void = () => {};
  readonly #platform: Platform;

  constructor(platform: Platform) {
    super({ podCidr: "10.0.0.0/24", nodeAddress: "10.1.0.1", startDelayMs: 0 }, platform);
    this.#platform = platform;
  }

  override async startContainer(id: string): Promise<void> {
    const all = await this.listContainers();
    const own = all.find((each) => each.id === id);
    if (own !== undefined) this.onStart(own, all.filter((each) => each !== own && each.podUid === own.podUid));
    await super.startContainer(id);
  }

  override async stopContainer(id: string, graceMs: number): Promise<void> {
    const own = (await this.listContainers()).find((each) => each.id === id);
    if (own?.image === "stubborn") await this.#platform.timers.sleep(graceMs);
    await super.stopContainer(id, graceMs);
  }
}

const capacity = { cpu: "4", memory: "4Gi", "ephemeral-storage": "1Gi", pods: "110" };
const config: NodeAgentConfig = {
  features: defaultFeatures,
  node: {
    name: "node",
    address: "10.1.0.1",
    port: 1,
    labels: {},
    capacity,
    allocatable: capacity,
    podCidr: "",
    info: {} as NodeAgentConfig["node"]["info"],
  },
  statusManager: { heartbeatMs: 10_000, leaseDurationMs: 40_000 },
  timings: timingsOf({ heartbeatMs: 10_000, monitorGraceMs: 50_000 }),
  clusterDomain: "cluster.local",
  seccompDirectory: "",
  eviction: null,
};

interface TestAgentParts extends Pick<NodeAgentDeps, "client" | "runtime" | "metrics"> {
  /** Decides the outcome of a TCP probe. */
  readonly accepts: (port: number) => boolean;
  readonly handlers?: null;
  readonly eviction?: EvictionConfig;
  readonly observe?: NodeAgentDeps["observe"];
  readonly volumes?: NodeAgentDeps["volumes"];
}

/** Returns the agent of a node that is called `node` and has four CPUs. */
export function createTestAgent(platform: Platform, { accepts, eviction, ...parts }: TestAgentParts): NodeAgent {
  const dial = async (address: string) => {
    if (!accepts(Number(address.split(":").at(-1)))) throw new Error("connection refused");
    return { close() {} };
  };
  return new NodeAgent({ ...config, eviction: eviction ?? null }, {
    ...platform,
    // TCP probes, commands and sleep hooks use no other handler.
    handlers: { timers: platform.timers, streams: { dial }, runtime: parts.runtime } as unknown as HandlerDeps,
    volumes: createSimulatedVolumes(parts.client),
    files: null,
    observe: () => Promise.resolve(new Map()),
    space: null,
    services: () => [],
    ...parts,
  });
}

/** A node agent and a minimal API, on any platform and runtime. */
export class TestKubelet<Runtime extends ContainerRuntime> {
  readonly platform: Platform;
  readonly #metrics = kubeletMetrics(createMetrics(), () => []);
  runtime: Runtime;
  /** The API's pods, by name. */
  readonly pods = new Map<string, PodObject>();
  /** Every API call, as text. */
  readonly calls: string[] = [];
  /** Decides the outcome of a TCP probe. */
  accepts: (port: number) => boolean = () => true;
  /** Answers the agent's reads. */
  get: RestClient["get"] = () => Promise.reject(new Error("the test's API serves no reads"));
  /** Replaces the simulated volumes from the next restart of the kubelet on. */
  volumes: NodeAgentDeps["volumes"] | undefined;
  /** Whether probes and hooks are simulated from the pod's annotations, from the next restart of the kubelet on. */
  simulatesHandlers = false;
  /** The Node that a restarted kubelet finds, if it is not the one that it would register. */
  nodeObject: Node | undefined;
  onStatus: (pod: PodObject, before: PodObject) => void = () => {};
  agent: NodeAgent;
  readonly #informer = podHandlers(() => this.agent);

  constructor(platform: Platform, runtime: Runtime) {
    this.platform = platform;
    this.runtime = runtime;
    this.agent = this.#createAgent();
  }

  /** Stores a pod and tells the agent. */
  put(pod: PodObject): void {
    this.pods.set(pod.metadata?.name ?? "", pod);
    this.#informer.added(pod);
  }

  /** Sets a pod back, as a restore of the store does, and tells the agent of the list that follows. */
  restore(pod: PodObject): void {
    this.pods.set(pod.metadata?.name ?? "", pod);
    this.#informer.relisted(pod, "1000000000");
  }

  /** Deletes a pod. With a grace of 0 it leaves the API at once, and the agent sees no deletion fields. */
  delete(name: string, graceSeconds: number): void {
    const pod = this.pods.get(name);
    if (pod === undefined || graceSeconds >= (pod.metadata?.deletionGracePeriodSeconds ?? Infinity)) return;
    if (graceSeconds === 0) {
      this.pods.delete(name);
      return this.#informer.deleted(pod);
    }
    const deletionTimestamp = formatTime(this.platform.clock.now() + graceSeconds * 1000);
    this.put({ ...pod, metadata: { ...pod.metadata, deletionTimestamp, deletionGracePeriodSeconds: graceSeconds } });
  }

  /** Replaces the agent. @param meanwhile what happens while there is none */
  restartKubelet(meanwhile: () => void = () => {}): void {
    this.agent.stop();
    meanwhile();
    this.agent = this.#createAgent();
    if (this.nodeObject !== undefined) this.agent.nodeChanged(this.nodeObject);
    admitAtStart([...this.pods.values()], () => this.agent);
    void this.agent.removeLeftovers();
  }

  async running(name: string): Promise<string[]> {
    const all = await this.runtime.listContainers(name);
    return all.filter(({ state }) => state === "running").map((each) => each.name).sort();
  }

  [Symbol.dispose](): void {
    this.agent.stop();
  }

  #createAgent(): NodeAgent {
    const { platform, runtime } = this;
    const record = (verb: string) => async ({ resource }: { resource: string }, ...rest: unknown[]) => {
      this.calls.push(`${verb} ${resource} ${JSON.stringify(rest)}`);
      if (resource !== "pods") return rest[0] as KubeObject;
      if (verb === "delete") return this.delete(rest[0] as string, 0);
      const [{ name }, , { status }] = rest as [{ name: string }, string, { status: PodStatus }];
      return this.#patchStatus(name, status);
    };
    // The agent uses no other verb.
    const client = {
      get: (...args: Parameters<RestClient["get"]>) => this.get(...args),
      create: record("create"),
      patch: record("patch"),
      delete: record("delete"),
    } as unknown as RestClient;
    const accepts = (port: number) => this.accepts(port);
    const { volumes } = this;
    return createTestAgent(platform, {
      client,
      runtime,
      metrics: this.#metrics,
      accepts,
      ...volumes && { volumes },
      ...this.simulatesHandlers && { handlers: null },
    });
  }

  #patchStatus(name: string, patch: PodStatus): PodObject {
    const before = this.pods.get(name);
    if (before === undefined) throw new ApiError(failure("NotFound", `no pod ${name}`));
    const byType = new Map<string, PodCondition>();
    for (const each of [...before.status?.conditions ?? [], ...patch.conditions ?? []]) {
      if ("$patch" in each) byType.delete(each.type);
      else byType.set(each.type, each);
    }
    const podIPs = (patch.podIPs ?? before.status?.podIPs)?.filter((each) => !("$patch" in each));
    const merged = { ...before.status, ...patch, podIPs, conditions: [...byType.values()] };
    const pod = {
      ...before,
      status: JSON.parse(JSON.stringify(merged, (_, value) => value ?? undefined)) as PodStatus,
    };
    this.pods.set(name, pod);
    this.onStatus(pod, before);
    return pod;
  }
}

/** A kubelet with a {@linkcode TestRuntime}, in virtual time. */
export class TestNode extends TestKubelet<TestRuntime> {
  readonly #world: ReturnType<typeof createWorld>;

  constructor() {
    const world = createWorld({ seed: 1 });
    const { platform } = world.host("node");
    super(platform, new TestRuntime(platform));
    this.#world = world;
  }

  pass(ms: number): Promise<void> {
    return this.#world.complete(this.platform.timers.sleep(ms), 86_400_000);
  }

  /** Replaces the runtime by an empty one, as the restart of a process with simulated nodes does. */
  forgetContainers(): void {
    void this.runtime.stop();
    this.runtime = Object.assign(new TestRuntime(this.platform), { onStart: this.runtime.onStart });
  }
}
