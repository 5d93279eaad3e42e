import { deepStrictEqual as equal } from "node:assert/strict";
import { VirtualTime } from "../../../client/testing.ts";
import type { Store } from "../../../store/mod.ts";
import { WatchChecker } from "../checkers/watch_checks.ts";
import { startCheckedWatch } from "./checked_watch.ts";

Deno.test("a checked watch resumes after its last complete revision, or at the first one that is not compacted", () => {
  const cases = [
    [null, 6, 0],
    [{ code: "Compacted" }, 6, 1],
    [{ code: "Compacted", compactRevision: 9 }, 9, 1],
  ] as const;
  for (const [error, revision, relists] of cases) {
    const time = new VirtualTime();
    const opened: { startRevision: number; onClose(error: unknown): void }[] = [];
    // The cast is safe, because the store is only watched.
    const store = {
      watch: (request: object, sink: typeof opened[number]) => opened.push({ ...request, ...sink }),
    } as unknown as Store;
    const judge = new WatchChecker({ name: "w", matches: () => true, fromStart: true }, () => {});
    const watch = startCheckedWatch(store, null, judge, { from: 1, clock: time, timers: time });
    judge.progress(5);
    opened[0]?.onClose(error);
    time.skipToNext();
    equal([opened.map(({ startRevision }) => startRevision), watch.resumes, watch.relists], [
      [1, revision],
      1,
      relists,
    ]);
    equal(judge.excusedUpTo, relists === 0 ? 0 : revision - 1);
  }
});
