import assert from "node:assert/strict";
import { utf8 } from "../../base/bytes.ts";
import { etcdCodec, type MessageInput } from "./messages.ts";
import { EtcdWatches } from "./watches.ts";

Deno.test("EtcdWatches gives a watch no progress that etcd sent before it created that watch", () => {
  let respond: (response: MessageInput<"WatchResponse">) => void = () => {};
  const watches = new EtcdWatches(({ onMessage }) => {
    respond = (response) => onMessage(etcdCodec.encode("WatchResponse", response));
    return new Promise(() => {});
  }, () => true);
  const seen: string[] = [];
  const watch = (name: string, startRevision: number) =>
    watches.watch({ key: utf8(name), startRevision }, {
      onEvents: (_, revision) => void seen.push(`${name} has an event at ${revision}`),
      onProgress: (revision) => void seen.push(`${name} has reached ${revision}`),
      onClose() {},
    });
  const header = { revision: 9 };
  const current = watch("current", 10);
  respond({ header, watch_id: 1, created: true });
  current.requestProgress();
  watch("old", 2).requestProgress();
  respond({ header, watch_id: -1 });
  respond({ header, watch_id: 2, created: true });
  respond({ header, watch_id: 2, events: [{ kv: { key: utf8("old"), mod_revision: 5 } }] });
  respond({ header, watch_id: -1 });
  assert.deepEqual(seen, ["current has reached 9", "old has an event at 5", "old has reached 9"]);
});

Deno.test("a watch that etcd cancels ends as Compacted only if etcd names a compacted revision", () => {
  let receive: (bytes: Uint8Array) => void = () => {};
  const watches = new EtcdWatches(({ onMessage }) => {
    receive = onMessage;
    return new Promise(() => {});
  }, () => true);
  const ends: unknown[] = [];
  for (const revision of [0, 1]) {
    watches.watch({ key: utf8("k") }, {
      onEvents() {},
      onClose: (error) => void ends.push([error?.code, error?.compactRevision]),
    });
    receive(etcdCodec.encode("WatchResponse", { watch_id: revision + 1, canceled: true, compact_revision: revision }));
  }
  assert.deepEqual(ends, [["Unavailable", undefined], ["Compacted", 1]]);
});
