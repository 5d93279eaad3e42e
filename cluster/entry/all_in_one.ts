import { invariant } from "../../base/assert.ts";
import { Mutex } from "../../platform/async/mod.ts";
import { createMetrics, warmUpEntropy } from "../../platform/deno/mod.ts";
import { withInProcessHttp } from "../../platform/deno/in_process/mod.ts";
import type { Component } from "../../platform/mod.ts";
import type { ComponentKind } from "../model/components.ts";
import { type Instance, instancesOf } from "../model/topology.ts";
import { InstancePool } from "../host/supervisor/pool.ts";
import { type EntryContext, registerProcessMetrics, runEntry } from "./_entry.ts";
import { apiserver } from "./apiserver.ts";
import { balancer } from "./balancer.ts";
import { controllerManager } from "./controller_manager.ts";
import { etcd } from "./etcd.ts";
import { kubelet } from "./kubelet.ts";
import { proxy } from "./proxy.ts";
import { scheduler } from "./scheduler.ts";
import { store } from "./store.ts";

type StartComponent = (entry: EntryContext) => Promise<Component> | Component;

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
 * components, and none can be killed individually.
 */
export function allInOne(host: EntryContext): Component {
  const network = { ...host.platform.network, http: withInProcessHttp(host.platform.network.http) };
  const entry = { ...host, platform: { ...host.platform, network }, ownMembers: [] };
  warmUpEntropy();
  const instances = instancesOf(entry.spec);
  const started = new Map<string, Promise<Component>>();
  const ready = Promise.withResolvers<void>();
  // Components start one at a time, because the workers' components all configure the host's network.
  const startMutex = new Mutex();
  const pool = new InstancePool({
    spawn(instance) {
      const { name } = instance;
      const starting = startMutex.run(() => startInstance(entry, instance));
      started.set(name, starting);
      starting.then((component) => component.ready).then(() => {
        pool.report({ name, pid: Deno.pid, ready: true, role: "", detail: "" });
        if (pool.statuses().every((status) => status.ready)) ready.resolve();
      }, ready.reject);
      return Deno.pid;
    },
    async end(stopping) {
      for (const { name } of stopping) await (await started.get(name))?.stop();
    },
  }, entry.platform);
  pool.start(instances);
  entry.reportRole("", `${instances.length} components`);
  return { ready: ready.promise, stop: () => pool.stopAll() };
}

async function startInstance(entry: EntryContext, instance: Instance): Promise<Component> {
  invariant(instance.kind !== "all-in-one", "a host is no instance of its own");
  // Each component has its own registry and endpoint, with its own copy of the process metrics.
  const metrics = createMetrics();
  registerProcessMetrics(metrics, entry.spec);
  // Roles are reported per process, so `reportRole` is a no-op here.
  const platform = { ...entry.platform, metrics, log: entry.platform.log.with({ component: instance.name }) };
  return await entries[instance.kind]({ ...entry, platform, instance, reportRole: () => {} });
}

if (import.meta.main) await runEntry(allInOne);
