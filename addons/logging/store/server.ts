import { createEventRecorder, type RestClient } from "../../../client/mod.ts";
import type { OpenDatabase } from "../../../platform/database.ts";
import type { Component, HttpListener, Platform, Timer } from "../../../platform/mod.ts";
import { type ExtensionOptions, serveExtension } from "../../common/extension_server.ts";
import { namespace } from "../../common/manifests.ts";
import * as limits from "../limits.ts";
import { logStore } from "../names.ts";
import { createHandler } from "./handler.ts";
import { LogStore, type StoreOptions } from "./store.ts";

export type LogStoreDeps = Pick<Platform, "clock" | "timers" | "random" | "network" | "disk" | "log"> & {
  readonly client: RestClient;
  readonly openDatabase: OpenDatabase;
};

/** Starts the log store, an extension apiserver. */
export function startLogStore(config: StoreOptions & ExtensionOptions, deps: LogStoreDeps): Component {
  const { name } = logStore;
  const events = createEventRecorder({ component: name }, deps);
  let store: LogStore | undefined;
  let listener: HttpListener | undefined;
  let timer: Timer | undefined;

  function warn(reason: string, message: string): void {
    deps.log.warn(message);
    events.event({ apiVersion: "apps/v1", kind: "Deployment", namespace, name }, "Warning", reason, message);
  }

  function sweep(): void {
    timer = deps.timers.schedule(limits.sweepMs, sweep);
    store?.sweep().catch((error) => deps.log.error("cannot remove old logs", { error: String(error) }));
  }

  async function start(): Promise<void> {
    const opened = store = await LogStore.open(config, { ...deps, warn });
    listener = await serveExtension(config, (requestAuth) => createHandler(opened, requestAuth, deps), deps);
    sweep();
  }

  const ready = start();
  return {
    ready,
    async stop() {
      await ready.catch(() => {});
      timer?.cancel();
      await listener?.close();
      await store?.close();
      events.stop();
    },
  };
}
