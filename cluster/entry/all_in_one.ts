import { invariant } from "../../base/assert.ts";
import { Mutex } from "../../platform/async/mod.ts";
import { createMetrics, warmUpEntropy, withSyncFastPath } from "../../platform/deno/mod.ts";
import { createNextTurn, withInProcessHttp } from "../../platform/deno/in_process/mod.ts";
import type { Component, Network } from "../../platform/mod.ts";
import { type ComponentKind, components } from "../model/components.ts";
import { createListenerLookup, type Instance, instancesOf } from "../model/topology.ts";
import { InstancePool } from "../host/supervisor/pool.ts";
import { type EntryContext, registerProcessMetrics, runEntry } from "./_entry.ts";
import { setUpWorkerNetwork, type WorkerNetwork } from "./_network.ts";
import { apiserver } from "./apiserver.ts";
import { balancer } from "./balancer.ts";
import { controllerManager } from "./controller_manager.ts";
import { etcd } from "./etcd.ts";
import { kubelet } from "./kubelet.ts";
import { proxy } from "./proxy.ts";
import { scheduler } from "./scheduler.ts";
import { store } from "./store.ts";
import { faultyDisk, faultyHttpClient, LinkFaults } from "../../platform/faults/mod.ts";
import { namesIn } from "../host/faults/queries.ts";

type StartComponent = (
  entry: EntryContext,
  networkSetUp?: Promise<WorkerNetwork | null>,
) => Promise<Component> | Component;

const entries: Readonly<Record<Exclude<ComponentKind, "all-in-one">, StartComponent>> = {
  store,
  apiserver,
  balancer,
  "controller-manager": controllerManager,
  scheduler,
  kubelet,
  proxy,
  "hollow-nodes": async (entry) => (await import("./hollow_nodes.ts")).hollowNodes(entry),
  etcd,
  // Lazy, because few clusters have a registry.
  registry: async (entry) => (await import("./registry.ts")).registry(entry),
  machines: async (entry) => (await import("./machines.ts")).machines(entry),
  federation: async (entry) => (await import("./federation.ts")).federation(entry),
  cloud: async (entry) => (await import("./cloud.ts")).cloud(entry),
};

/**
 * Runs all components in this process, where they reach the apiserver and the store in memory. This saves about
 * twenty copies of the runtime. In exchange, Raft shares the event loop with everything else, one crash restarts all
 * components, and only those of a worker can be stopped or cut off by themselves.
 */
export function allInOne(host: EntryContext): Component {
  const nextTurn = createNextTurn();
  const network = { ...host.platform.network, http: withInProcessHttp(host.platform.network.http, nextTurn) };
  const entry = { ...host, platform: { ...host.platform, network }, inProcess: { members: [], nextTurn } };
  warmUpEntropy();
  const instances = instancesOf(entry.spec);
  const started = new Map<string, Promise<Component>>();
  const ready = Promise.withResolvers<void>();
  const start = createStarter(entry, instances);
  const pool = new InstancePool({
    spawn(instance) {
      const { name } = instance;
      const starting = start(instance);
      started.set(name, starting);
      starting.then((component) => component.ready).then(() => {
        if (started.get(name) !== starting) return;
        pool.report({ name, pid: Deno.pid, ready: true, role: "", detail: "" });
        if (pool.statuses().every((status) => status.ready || status.state === "off")) ready.resolve();
      }, (error) => started.get(name) === starting && ready.reject(error));
      return Deno.pid;
    },
    end,
    async kill(instances) {
      await end(instances);
      for (const { name } of instances) pool.exited(name, { pid: Deno.pid });
    },
  }, entry.platform);
  async function end(stopping: readonly Instance[]): Promise<void> {
    for (const { name } of stopping) {
      const component = started.get(name);
      started.delete(name);
      await (await component)?.stop();
    }
  }
  // A signal would stop the whole process, so a paused node's components are stopped too, and later started again.
  const holdMutex = new Mutex();
  entry.faults.follow((table) =>
    holdMutex.run(() => pool.hold({ down: namesIn(table, "component", "off", "paused") }))
  );
  void pool.hold({ down: namesIn(entry.faults.table, "component", "off", "paused") });
  pool.start(instances);
  entry.reportRole("", `${instances.length} components`);
  return { ready: ready.promise, stop: () => pool.stopAll() };
}

/** Returns the function that starts an instance. Each node's network is set up once, while the control plane starts. */
function createStarter(
  entry: EntryContext,
  instances: readonly Instance[],
): (instance: Instance) => Promise<Component> {
  // Networks are set up one at a time, because they all write the same rules.
  const networkMutex = new Mutex();
  // Servers start in order, because one that dials another before it listens would back off.
  const serverMutex = new Mutex();
  const networks = new Map(
    instances.filter(({ kind }) => kind === "kubelet").map((instance) => [
      instance.worker?.node,
      networkMutex.run(() => setUpWorkerNetwork(contextOf(entry, instance))),
    ]),
  );
  const contexts = new Map(instances.map((instance) => [instance.name, withOwnLinks(entry, instance)]));
  return async (instance) => {
    const { kind, worker } = instance;
    invariant(kind !== "all-in-one", "a host is no instance of its own");
    const start = async () =>
      await entries[kind](contextOf(contexts.get(instance.name) ?? entry, instance), networks.get(worker?.node));
    return await (components[kind].wave === "servers" ? serverMutex.run(start) : start());
  };
}

/** Lets the faults of a worker's links apply to its calls in this process. */
function withOwnLinks(entry: EntryContext, { name, worker }: Instance): EntryContext {
  if (worker === null) return entry;
  const { platform, faults, spec } = entry;
  const links = new LinkFaults({ self: name, nameOf: createListenerLookup({ ...spec, allInOne: false }) }, platform);
  faults.follow((table) => links.set(table.links));
  const { http } = platform.network;
  const network: Network = {
    ...platform.network,
    http: { ...http, client: (options) => faultyHttpClient(http.client(options), links) },
  };
  return { ...entry, platform: { ...platform, network } };
}

function contextOf(entry: EntryContext, instance: Instance): EntryContext {
  // Each component has its own registry and endpoint, with its own copy of the process metrics.
  const metrics = createMetrics();
  registerProcessMetrics(metrics, entry.spec);
  const { disk, log } = entry.platform;
  const platform = {
    ...entry.platform,
    metrics,
    disk: components[instance.kind].isDiskDirect ? faultyDisk(withSyncFastPath(disk), entry.diskFaults) : disk,
    log: log.with({ component: instance.name }),
  };
  // Roles are reported per process, so `reportRole` is a no-op here.
  return { ...entry, platform, instance, reportRole: () => {} };
}

if (import.meta.main) await runEntry(allInOne);
