import assert from "node:assert/strict";
import { failure } from "../../../api/status.ts";
import { ApiError, type RestClient } from "../../../client/mod.ts";
import { VirtualTime } from "../../../client/testing.ts";
import { cliPlatform } from "../../../cluster/host/access/tool_platform.ts";
import { checkWatches, drainWatchers, startWatcher, watchConfigMaps, type WatcherConfig } from "./watchers.ts";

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

Deno.test("only the status 410 means a compaction, in an event or as the response to a watch", async () => {
  for (const [code, end] of [[410, "compacted"], [500, "ended"]] as const) {
    for (const isEvent of [true, false]) {
      // The cast is safe, because opening a watch calls nothing else.
      const client = {
        async *watch() {
          if (!isEvent) throw new ApiError({ ...failure("Expired", "too old"), code });
          yield { type: "ERROR", object: { code } };
        },
      } as unknown as RestClient;
      assert.deepEqual(
        await watchConfigMaps(client, "a").open("1", () => {}, () => {}, new AbortController().signal),
        end,
      );
    }
  }
});

Deno.test("draining waits for the slowest watcher", async () => {
  const time = new VirtualTime();
  const slow = { seen: "4", record: { events: [], resumes: 0, relists: 0 }, stop: async () => {} };
  time.schedule(100, () => slow.seen = "5");
  const drainedAtMs = drainWatchers([{ ...slow, seen: "5" }, slow], "5", time).then(() => time.monotonic());
  await time.advance(200);
  assert.deepEqual(await drainedAtMs, 100);
});
