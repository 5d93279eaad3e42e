// A process that runs several proxies and etcd gateways (docs/adr/0064). Its supervisor says which, and ends it.
import { must } from "../../base/assert.ts";
import { createDenoPlatform, releaseStartupMemory } from "../../platform/deno/mod.ts";
import { sharedProcessName, sharedSocketOf } from "../host/supervisor/shared_protocol.ts";
import type { ComponentKind } from "../model/components.ts";
import { onSignals } from "../system/processes.ts";
import { enterProcess, maintainProcess, type StartComponent } from "./_entry.ts";
import { SharedComponents } from "./_shared.ts";

/** The kinds with `sharesProcess`. Each is loaded on demand, because a cluster may have only one of them. */
const entries: Partial<Record<ComponentKind, () => Promise<StartComponent>>> = {
  proxy: async () => (await import("./proxy.ts")).proxy,
  etcd: async () => (await import("./etcd.ts")).etcd,
};

enterProcess();
const platform = createDenoPlatform({ component: sharedProcessName });
const components = new SharedComponents(async (entry) => {
  const start = await must(entries[entry.instance.kind], "its kind may share a process")();
  return await start(entry);
}, platform);
// An uncaught error ends all components, and whoever asks why reads the log of one of them.
const logCrash = (error: unknown) =>
  components.writeToAllLogs(`error: Uncaught in a shared process: ${Deno.inspect(error)}`);
addEventListener("error", ({ error }) => logCrash(error));
addEventListener("unhandledrejection", ({ reason }) => logCrash(reason));
onSignals(() => void components.stopAll().finally(() => Deno.exit(0)));
await maintainProcess(sharedProcessName, platform);
await platform.network.frames.listen(`unix:${sharedSocketOf(Deno.pid)}`, {}, (each) => components.accept(each));
releaseStartupMemory(platform.timers);
