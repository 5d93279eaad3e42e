import assert from "node:assert/strict";
import { type Features, featuresOf, type VersionSettings } from "../../api/versions/mod.ts";
import type { Deployment, Lease, Node, Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { deployments, leases, nodes, pods, type ResourceInfo } from "../../api/resources.ts";
import { formatMicroTime, formatTime } from "../../api/time.ts";
import { admin, start, type StartOptions, type TestServer } from "../../apiserver/testing.ts";
import { createRestClient, type RestClient, type Transport } from "../../client/mod.ts";
import { silentLog, testRandom } from "../../client/testing.ts";
import { type ControllerManagerTimers, type LocalVolumes, startControllerManager } from "../../controllers/mod.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import { createMetrics } from "../../platform/metrics.ts";
import type { Component, Metrics } from "../../platform/mod.ts";
import { inProcess } from "./in_process.ts";

const timers = {
  leaseDurationMs: 2_000,
  renewDeadlineMs: 1_500,
  retryPeriodMs: 250,
  nodeMonitorPeriodMs: 250,
  nodeMonitorGraceMs: 4_000,
  hollowSlowness: () => 3,
  podEvictionMs: 2_000,
  autoscalerPeriodMs: 500,
};

/** The controller manager has its real identity, so that a request which its role does not allow fails here too. */
const managerIdentity = { commonName: "system:kube-controller-manager", organizations: [] };

/** Controllers over a real apiserver in one process, with nodes and pods that do what they are told. */
export class World implements AsyncDisposable {
  readonly server: TestServer;
  readonly client: RestClient;
  readonly managers = new Map<string, { component: Component; role: string; cut: boolean; metrics: Metrics }>();
  /** `METHOD path` of what the managers wrote. */
  readonly writes: string[] = [];
  /** Nodes whose kubelet lives. */
  readonly living = new Set<string>();
  /** Nodes whose kubelet is known to run, heard or not. */
  readonly running = new Set<string>();
  /** Directories of volumes that the controllers made. */
  readonly volumes = new Set<string>();
  readonly otherDisks = new Map<string, LocalVolumes>();
  /** The responses to GET that stand in for an extension API server, by path and query. */
  readonly served = new Map<string, unknown>();
  /** Watches of Leases drop the events that contain one of these texts. */
  readonly withheld = new Set<string>();
  /** The next request for each of these paths fails. */
  readonly failing = new Set<string>();
  #seed = 0;

  readonly #features: Features;

  private constructor(server: TestServer, features: Features) {
    this.#features = features;
    this.server = server;
    this.client = createRestClient(this.#transport(() => false), { encoding: "json", userAgent: "test" });
  }

  static async begin(
    options: StartOptions = {},
    settings: VersionSettings = {},
    moreTimers: Partial<ControllerManagerTimers> = {},
  ): Promise<World> {
    const features = featuresOf(settings);
    const world = new World(
      await start({ ...options, config: { features, ...options.config } }),
      features,
    );
    await world.startManager("cm-1", moreTimers);
    return world;
  }

  #transport(isCut: () => boolean, writes: string[] = [], peer = admin): Transport {
    const call = inProcess(this.server, peer);
    return (path, options) => {
      if (isCut() || this.failing.delete(path)) return Promise.reject(new Error("cut off"));
      if (options.method !== "GET") writes.push(`${options.method} ${path}`);
      if (this.served.has(path)) return Promise.resolve(Response.json(this.served.get(path)));
      if (!path.includes("/leases") || options.stream !== true) return call(path, options);
      const filter = new TransformStream<Uint8Array, Uint8Array>({
        transform: (chunk, sink) => {
          if (!this.withheld.values().some((text) => fromUtf8(chunk).includes(text))) sink.enqueue(chunk);
        },
      });
      return call(path, options).then((response) => new Response(response.body?.pipeThrough(filter), response));
    };
  }

  async startManager(identity: string, moreTimers: Partial<ControllerManagerTimers> = {}): Promise<void> {
    const state = { role: "", cut: false, metrics: createMetrics() };
    const transport = this.#transport(() => state.cut, this.writes, managerIdentity);
    const client = createRestClient(transport, { encoding: "json", userAgent: identity });
    const { time } = this.server;
    const component = startControllerManager({
      identity,
      timers: { ...timers, ...moreTimers, isKubeletRunning: (node) => this.running.has(node) },
      features: this.#features,
      clusterCaPem: "CA",
      loadBalancerCidr: "127.9.3.0/30",
      localVolumes: {
        make: (name) => Promise.resolve(`/volumes/${this.volumes.add(name) && name}`),
        remove: (name) => Promise.resolve(void this.volumes.delete(name)),
      },
      volumesOf: ({ metadata }) => this.otherDisks.get(metadata?.name ?? "") ?? assert.fail("no such machine"),
      onRole: (role) => void (state.role = role),
    }, {
      client,
      platform: {
        clock: time,
        timers: time,
        random: testRandom(++this.#seed),
        log: silentLog,
        metrics: state.metrics,
      },
    });
    this.managers.set(identity, Object.assign(state, { component }));
    await this.until(() => component.ready.then(() => true), "informers synced");
  }

  /** Lets `ms` of virtual time pass, beating the living nodes' hearts each second. */
  async pass(ms: number): Promise<void> {
    for (let left = ms; left > 0; left -= 100) {
      if (Math.round(left / 100) % 10 === 0) { for (const name of this.living) await this.#renew(name); }
      await this.#advance(Math.min(100, left));
    }
  }

  async #advance(ms: number): Promise<void> {
    await this.server.time.advance(ms);
    // Some of the server's promises are settled by the runtime and not by other promises (streams, crypto).
    await new Promise((resolve) => setTimeout(resolve, 0));
  }

  async until(condition: () => boolean | Promise<boolean>, what: string, withinMs = 20_000): Promise<void> {
    let held = false;
    for (let passed = 0; passed < withinMs; passed += 100) {
      const check = Promise.resolve(condition()).then((value) => held = value);
      await this.pass(100);
      // A condition that waits itself (for an answer) is looked at again in the next round.
      await Promise.race([check, Promise.resolve()]);
      if (held) return;
    }
    assert.fail(`not within ${withinMs} ms: ${what}`);
  }

  /** Calls the API while time stands still but work goes on. */
  async list<T extends KubeObject>(info: ResourceInfo, namespace?: string): Promise<T[]> {
    return (await this.client.list<T>(info, namespace === undefined ? {} : { namespace })).items;
  }

  async addNode(name: string): Promise<void> {
    const now = this.server.time.now();
    await this.client.create<Node>(nodes, { metadata: { name } });
    this.living.add(name);
    await this.#renew(name);
    const node = await this.client.get<Node>(nodes, name);
    const conditions = ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"].map((type) => ({
      type,
      status: type === "Ready" ? "True" : "False",
      reason: "Kubelet",
      message: "",
      lastHeartbeatTime: formatTime(now),
      lastTransitionTime: formatTime(now),
    }));
    await this.client.update<Node>(nodes, { ...node, status: { conditions } }, "status");
  }

  async #renew(name: string): Promise<void> {
    const renewTime = formatMicroTime(this.server.time.now());
    const spec = { holderIdentity: name, leaseDurationSeconds: 40, renewTime };
    const metadata = { name, namespace: "kube-node-lease" };
    try {
      const lease = await this.client.get<Lease>(leases, name, metadata.namespace);
      await this.client.update<Lease>(leases, { ...lease, spec });
    } catch {
      await this.client.create<Lease>(leases, { metadata, spec });
    }
  }

  /** Binds, runs and ends pods, as the scheduler and the kubelets do. @param run false leaves pods unready */
  async workPods(run = true): Promise<void> {
    const names = [...this.living];
    let next = 0;
    for (const pod of await this.list<Pod>(pods)) {
      const { name = "", namespace = "", uid = "" } = pod.metadata ?? {};
      const node = pod.spec?.nodeName;
      if (pod.metadata?.deletionTimestamp !== undefined) {
        if (node === undefined || this.living.has(node)) {
          await this.client.delete(pods, name, namespace, { gracePeriodSeconds: 0 });
        }
      } else if (node === undefined) {
        const required = pod.spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
        const pinned = required?.nodeSelectorTerms[0]?.matchFields?.[0]?.values?.[0];
        const target = pinned ?? names[next++ % Math.max(1, names.length)];
        if (target !== undefined) await this.client.bind(namespace, name, uid, target);
      } else if (run && this.living.has(node) && pod.status?.phase !== "Running") {
        const at = formatTime(this.server.time.now());
        const condition = { type: "Ready", status: "True", lastTransitionTime: at };
        const status = { phase: "Running", podIP: `127.9.${8 + (++next >> 8)}.${next & 255}`, conditions: [condition] };
        await this.client.patch(pods, { name, namespace, subresource: "status" }, "merge", { status });
      }
    }
  }

  /** Works pods until the Deployment says that it is complete. */
  async rolledOut(name: string, withinMs = 20_000): Promise<Deployment> {
    let last: Deployment = {} as Deployment;
    for (let passed = 0; passed < withinMs; passed += 100) {
      await this.workPods();
      await this.pass(100);
      last = await this.client.get<Deployment>(deployments, name, "default");
      const { replicas = 0, updatedReplicas = 0, availableReplicas = 0, observedGeneration } = last.status ?? {};
      const wanted = last.spec?.replicas ?? 1;
      const complete = replicas === wanted && updatedReplicas === wanted && availableReplicas === wanted;
      if (complete && observedGeneration === last.metadata?.generation) return last;
    }
    assert.fail(`${name} not rolled out within ${withinMs} ms: ${JSON.stringify(last.status)}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const stopping = [...this.managers.values()].map(({ component }) => component.stop());
    await this.pass(3_000);
    await Promise.all(stopping);
    await this.server[Symbol.asyncDispose]();
  }
}

export function web(replicas = 3): Deployment {
  return {
    metadata: { name: "web", namespace: "default" },
    spec: {
      replicas,
      selector: { matchLabels: { app: "web" } },
      template: {
        metadata: { labels: { app: "web" } },
        spec: {
          containers: [{ name: "c", image: "v1", ports: [{ name: "http", containerPort: 8080 }] }],
        },
      },
    },
  };
}
