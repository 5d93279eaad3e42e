import assert from "node:assert/strict";
import { cliPlatform } from "../../../cluster/host/access/tool_platform.ts";
import { checkWatches, drainWatchers, startWatcher, type WatcherConfig } from "./watchers.ts";

Deno.test("drainWatchers() waits for a slow watcher to see the final delete, so that no event counts as missed", async () => {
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
  const watchers = [watcher(0), watcher(200)].map((config) => startWatcher(config, platform));
  await drainWatchers(watchers, "1", platform);
  await Promise.all(watchers.map((each) => each.stop()));
  const { gaps, events } = checkWatches(watchers.map(({ record }) => record), []);
  assert.deepEqual({ gaps, events }, { gaps: 0, events: 2 });
});
