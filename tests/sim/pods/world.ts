/** One node agent, an apiserver, and the controllers of disruption budgets and taints, on a virtual clock. */
import { setImmediate } from "node:timers/promises";
import type { KubeObject } from "../../../api/meta.ts";
import { isPodTerminal } from "../../../api/pods.ts";
import { events, nodes, pods } from "../../../api/resources.ts";
import { ApiError } from "../../../api/status.ts";
import { silentLog, type TestServer } from "../../../apiserver/testing.ts";
import { createInformer, createRestClient, type RestClient } from "../../../client/mod.ts";
import { startControllerManager } from "../../../controllers/mod.ts";
import type { Observations } from "../../../kubelet/core/eviction/thresholds.ts";
import { followPods } from "../../../kubelet/pod_handlers.ts";
import { kubeletMetrics } from "../../../kubelet/metrics.ts";
import type { PodObject } from "../../../kubelet/node_agent.ts";
import { createTestAgent, TestRuntime } from "../../../kubelet/testing.ts";
import { createMetrics } from "../../../platform/metrics.ts";
import type { Component, Platform } from "../../../platform/mod.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { inProcess } from "../../integration/in_process.ts";
import { Truth } from "../controllers/truth.ts";
import { probePort } from "./random_pod.ts";

const hourMs = 3_600_000;
const diskBytes = 2 ** 30;

export class PodWorld implements AsyncDisposable {
  readonly platform: Platform;
  readonly client: RestClient;
  readonly truth: Truth;
  readonly runtime: TestRuntime;
  /** The pods whose probes fail. */
  readonly failing = new Set<string>();
  /** The pods that fill the disk, and exceed their storage limits if they have any. */
  readonly oversized = new Set<string>();
  readonly #server: TestServer;
  readonly #manager: Component;
  /** The names of all pods that have existed, by UID. */
  readonly #names = new Map<string, string>();
  onEvent: (event: Readonly<KubeObject>) => void = () => {};
  onInvalidStatus: (message: string) => void = () => {};
  stopKubelet = () => {};

  constructor(server: TestServer, seed: number, log: (line: string) => void) {
    this.#server = server;
    const { time } = server;
    this.platform = { ...createWorld({ seed }).host("node").platform, clock: time, timers: time, log: silentLog };
    this.client = createRestClient(inProcess(server), { encoding: "json", unmanaged: true, userAgent: "sauropod" });
    this.truth = new Truth(server.store, log);
    this.truth.on(pods, (_, pod) => pod && this.#names.set(pod.metadata?.uid ?? "", pod.metadata?.name ?? ""));
    const containerStorage = async (uid: string) => {
      const writableBytes = this.oversized.has(this.nameOf(uid)) ? diskBytes : 0;
      return [{ name: "a", writableBytes, writableFiles: 1, logBytes: 0 }];
    };
    this.runtime = Object.assign(new TestRuntime(this.platform), { containerStorage });
    this.#manager = startControllerManager({
      identity: "controller-manager",
      controllers: ["disruption-controller", "node-lifecycle-controller"],
      clusterCaPem: "CA",
      timers: {
        leaseDurationMs: hourMs,
        renewDeadlineMs: hourMs / 2,
        retryPeriodMs: hourMs / 10,
        nodeMonitorPeriodMs: 1_000,
        nodeMonitorGraceMs: 50_000,
        podEvictionMs: 300_000,
      },
    }, { client: this.client, platform: this.platform });
  }

  nameOf(uid: string): string {
    return this.#names.get(uid) ?? "";
  }

  pod(name: string): PodObject | undefined {
    return this.truth.get(pods, `default/${name}`);
  }

  /** Returns the names of a pod's running containers. */
  async running(name: string): Promise<string[]> {
    const all = await this.runtime.listContainers();
    return all.filter(({ podUid, state }) => this.nameOf(podUid) === name && state === "running").map((it) => it.name);
  }

  async startKubelet(): Promise<void> {
    const { platform, client, runtime } = this;
    // Storing the Events would double the cost of a seed.
    const create: RestClient["create"] = async (info, object, ...rest) => {
      if (info !== events) return await client.create(info, object, ...rest);
      this.onEvent(object);
      return object;
    };
    const patch = async (...args: Parameters<RestClient["patch"]>) =>
      args[0] === events ? {} : await client.patch(...args).catch((error) => {
        if (error instanceof ApiError && /is invalid: \[?status/.test(error.message)) {
          this.onInvalidStatus(error.message);
        }
        throw error;
      });
    const agent = createTestAgent(platform, {
      client: Object.assign({}, client, { create, patch }),
      runtime,
      metrics: kubeletMetrics(createMetrics(), () => []),
      accepts: (port) => !this.failing.values().some((name) => probePort(name) === port),
      eviction: {
        thresholds: [{ signal: "nodefs.available", amount: 1, isShare: false }],
        transitionMs: 0,
        turnFile: null,
      },
      observe: () => this.#observeDisk(),
    });
    const nodeInformer = createInformer(client, nodes, {}, platform);
    nodeInformer.subscribe({ added: (node) => agent.nodeChanged(node), updated: (_, node) => agent.nodeChanged(node) });
    const podInformer = createInformer<PodObject>(client, pods, { fieldSelector: "spec.nodeName=node" }, platform);
    this.stopKubelet = () => [nodeInformer, podInformer, agent].forEach((each) => each.stop());
    for (const each of [agent, nodeInformer]) each.start();
    await followPods(podInformer, () => agent);
    void agent.removeLeftovers();
  }

  /** The disk is full while a pod fills it that the kubelet could evict. */
  async #observeDisk(): Promise<Observations> {
    let available = diskBytes;
    for (const name of this.oversized) {
      const pod = this.pod(name);
      if (pod === undefined || pod.metadata?.deletionTimestamp !== undefined || isPodTerminal(pod)) continue;
      if ((await this.running(name)).length > 0) available = 0;
    }
    return new Map([["nodefs.available", { available, capacity: diskBytes }]]);
  }

  /** @returns the response's status code */
  async evict(name: string, deleteOptions: object): Promise<number> {
    const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name }, deleteOptions };
    return (await this.#server.post(`/api/v1/namespaces/default/pods/${name}/eviction`, eviction)).code;
  }

  async advance(ms: number): Promise<void> {
    await this.#server.time.advance(ms);
    // Every chain of promises runs to its end.
    await setImmediate();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stopKubelet();
    void this.#manager.stop();
    await this.advance(1);
  }
}
