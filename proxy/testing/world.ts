import { deepStrictEqual as deepEqual } from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import type { Endpoint, ServiceSpec } from "../../api/gen/types.ts";
import { endpointSlices, services } from "../../api/resources.ts";
import { openLauncher, sandboxSpec } from "../../containers/launch/testing.ts";
import { createClusterNetwork, createPodNetwork } from "../../containers/network/mod.ts";
import type { WriterEvents } from "../kernel/writer.ts";
import { createDenoPlatform, createMetrics, openNetfilter, openNetlinkMonitor } from "../../platform/deno/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { cidrMatcher, type KernelOptions, startProxy } from "../mod.ts";
import type { LocalNode, PodRanges } from "../types.ts";
import { Host } from "./hosts.ts";
import { Objects, serviceAt, sliceAt } from "./objects.ts";

export type Plane = KernelOptions["mode"] | "loopback";

const platform = createDenoPlatform({ component: "test", logLevel: "error" });

/** A test fixture with two workers' real pod networks and proxies, but no control plane. Needs its own netns. */
export class World {
  readonly objects: Objects = new Objects();
  readonly machine: Host = new Host("127.0.0.1", "", null);
  readonly plane: Plane;
  readonly ranges: PodRanges;
  readonly nodes: readonly LocalNode[];
  readonly problems: string[] = [];
  readonly #slice: number;
  readonly #directory = Deno.makeTempDirSync({ prefix: "proxy-" });
  readonly #deps = { launcher: openLauncher(this.#directory), disk: platform.disk };
  readonly #disposables = new AsyncDisposableStack();
  #listenPort = (port: number) => port;
  #services = 0;

  private constructor(plane: Plane, slice: number) {
    this.plane = plane;
    this.#slice = slice;
    // The Service range is larger than a real cluster's /20, for benchmarks.
    const clusterCidr = this.at("0.0/16");
    const serviceCidr = this.at("192.0/18");
    const balancerCidr = this.at("0.0/24");
    this.ranges = { clusterCidr, serviceCidr, balancerCidr, hasRelay: false };
    this.nodes = [1, 2].map((n) => ({ name: `n${n}`, address: this.at(`${n}.1`), podCidr: this.at(`${n}.0/24`) }));
    this.#disposables.defer(() => Deno.remove(this.#directory, { recursive: true }));
  }

  /** @param slice the second address octet; must be unique per network namespace, since conntrack entries persist */
  static async make(plane: Plane, slice: number): Promise<World> {
    const world = new World(plane, slice);
    if (plane === "loopback") return world;
    world.#disposables.defer(() => createClusterNetwork(world.ranges, world.#deps).tearDown());
    for (const { podCidr } of world.nodes) {
      world.#listenPort = (await createPodNetwork({ ...world.ranges, podCidr }, world.#deps).setUp()).listenPort;
    }
    return world;
  }

  /** Returns the cluster address with the given last two octets, such as `1.7`. */
  at(end: string): string {
    return `${this.plane === "loopback" ? 127 : 10}.${this.#slice}.${end}`;
  }

  async addPod(worker: number, number: number): Promise<Host> {
    const ip = this.at(`${worker}.${number}`);
    const pod = new Host(ip, `n${worker}`, this.plane === "loopback" ? null : await this.#runSandbox(worker, ip));
    pod.serve(8080);
    this.#disposables.defer(() => pod.close());
    return pod;
  }

  async startProxy(worker: number, open: KernelOptions["open"] = openNetfilter): Promise<Component> {
    const { plane: mode, ranges, nodes } = this;
    const isServed = cidrMatcher([ranges.serviceCidr, ranges.balancerCidr]);
    const network = {
      nodeOf: (ip: string) =>
        nodes.find(({ address, podCidr }) => ip !== address && cidrMatcher([podCidr])(ip))?.name ?? null,
      listenPort: (ip: string, port: number) => isServed(ip) ? this.#listenPort(port) : null,
    };
    const config = { nodeName: `n${worker}`, nodeAddress: this.at(`${worker}.1`), timers: {} };
    const deps = { ...platform, metrics: createMetrics(), client: this.objects.client };
    const readMachine = async () => ({ nodes, others: [] });
    const report = (problem: string) => void this.problems.push(problem);
    const events: WriterEvents = {
      watchTables: async (changed) => (await openNetlinkMonitor("nftables")).watch(changed),
      address: `unix:${this.#directory}/writer.sock`,
    };
    const proxy = mode === "loopback"
      ? startProxy(config, deps)
      : startProxy({ ...config, network }, { ...deps, kernel: { mode, ranges, open, readMachine, events, report } });
    this.#disposables.defer(() => proxy.stop());
    await proxy.ready;
    return proxy;
  }

  /** @returns its ClusterIP */
  addService(endpoints: readonly (Host | Endpoint)[], spec: ServiceSpec = {}, nodePort = 0): string {
    const number = ++this.#services;
    const ip = this.at(`${192 + (number >> 8)}.${number & 255}`);
    this.objects.put(services, serviceAt(ip, spec, nodePort));
    this.setEndpoints(ip, endpoints);
    return ip;
  }

  setEndpoints(clusterIP: string, endpoints: readonly (Host | Endpoint)[]): void {
    this.objects.put(
      endpointSlices,
      sliceAt(clusterIP, endpoints.map((each) => each instanceof Host ? endpointOf(each) : each)),
    );
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#disposables.disposeAsync();
  }

  async #runSandbox(worker: number, ip: string): Promise<number> {
    const { launcher } = this.#deps;
    const network = createPodNetwork({ ...this.ranges, podCidr: this.at(`${worker}.0/24`) }, this.#deps).callsFor(ip);
    const { pid, ended } = await launcher.runSandbox(sandboxSpec(`${this.#directory}/${ip}`, { network }));
    this.#disposables.defer(() => launcher.signal([pid], "SIGKILL").then(() => ended));
    return pid;
  }
}

export function endpointOf({ ip, node }: Host, more: Partial<Endpoint> = {}): Endpoint {
  return { addresses: [ip], nodeName: node, ...more };
}

/** Polls `look` until it returns `expected`, and fails after 15 seconds. */
export async function eventuallyEquals<T>(look: () => Promise<T> | T, expected: T): Promise<void> {
  const deadline = performance.now() + 15_000;
  for (;;) {
    await platform.timers.sleep(15);
    const seen = await look();
    if (isDeepStrictEqual(seen, expected) || performance.now() > deadline) return deepEqual(seen, expected);
  }
}
