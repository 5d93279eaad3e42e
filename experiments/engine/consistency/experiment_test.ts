import assert from "node:assert/strict";
import { cliPlatform } from "../../../cluster/host/access/tool_platform.ts";
import { runExperiment } from "./experiment.ts";
import type { SystemUnderTest } from "./subject.ts";
import { checkWatches, type WatcherConfig } from "../clients/watchers.ts";

Deno.test("a consistency experiment waits for a slow watcher to see the final delete, so that it reports no false missed event", async () => {
  const platform = cliPlatform();
  const { timers } = platform;
  const watcher = (delayMs: number): WatcherConfig => ({
    from: "1",
    relist: async () => "1",
    async open(from, onEvent, _onProgress, signal) {
      if (delayMs > 0) await timers.sleep(delayMs, signal);
      if (from === "1") onEvent({ type: "DELETED", key: "a", value: "", resourceVersion: "2" });
      return "ended";
    },
  });
  const subject: SystemUnderTest = {
    title: "two watchers",
    timers: "fast",
    clients: [{ perform: async () => ({ kind: "done", known: null, version: null }) }],
    watchers: async () => [watcher(0), watcher(200)],
    inject: () => Promise.reject(new Error("nothing is broken here")),
    awaitRecovery: async () => {},
    probes: async () => null,
    replay: async () => null,
    close: async () => {},
  };
  const { watches } = await runExperiment(
    subject,
    { scenario: "leader-kill", repeat: 0, rate: 1, seed: 1, onRun() {}, signal: new AbortController().signal },
    { ...platform, timers: { ...timers, sleep: (_, signal) => timers.sleep(5, signal) } },
  );
  assert.equal(checkWatches(watches, []).gaps, 0);
});
