import assert from "node:assert/strict";
import type { Script } from "./demo_types.ts";
import { maxPauseMs, SavedWork, type WorkNotice, type WorkStorage } from "./saved_work.ts";

/** Opens a page on a browser's storage. @param items null if the storage is disabled */
function openPage(items: Map<string, string> | null, { planId = "a", path = "/", maxLength = Infinity } = {}) {
  const notices = new Set<WorkNotice>();
  function storage(): WorkStorage {
    if (items === null) throw new DOMException("Access is denied", "SecurityError");
    return {
      length: items.size,
      key: (index) => [...items.keys()][index] ?? null,
      getItem: (key) => items.get(key) ?? null,
      removeItem: (key) => items.delete(key),
      setItem(key, value) {
        if (value.length > maxLength) throw new DOMException("The storage is full", "QuotaExceededError");
        items.set(key, value);
      },
    };
  }
  return { work: new SavedWork({ path, planId, storage, onNotice: (each) => notices.add(each) }), notices };
}

const lesson: Script = { seed: 1, step: 2, isCourse: true, actions: [] };

function runOf(line: string, times = [1_000]): Script {
  return { ...lesson, actions: times.map((atMs) => ({ kind: "command", line, atMs })) };
}

Deno.test("saved work comes back for its own step and site, until the reader erases it", () => {
  const items = new Map<string, string>();
  const first = openPage(items).work;
  first.saveRun(runOf("echo 你好"));
  first.saveTime({ script: lesson, atMs: 5_000 });
  first.saveFile("mine.yaml", "a: b");
  first.finish("Storage");
  openPage(items, { path: "/other/" }).work.forgetAll();
  const { work, notices } = openPage(items);
  assert.deepEqual(work.resume(lesson), { script: runOf("echo 你好"), atMs: 5_000 });
  assert.equal(work.resume({ ...lesson, isCourse: false }), undefined);
  assert.deepEqual([[...work.files()], work.isFinished("Storage"), notices.size], [[["mine.yaml", "a: b"]], true, 0]);
  work.forgetAll();
  assert.equal(openPage(items).work.text(), "");
});

Deno.test("a storage that is disabled or full is reported, and the page keeps the work", () => {
  for (const { work, notices } of [openPage(null), openPage(new Map(), { maxLength: 20 })]) {
    work.saveRun(runOf("echo mine"));
    assert.deepEqual([[...notices], work.hasUnsaved, work.resume(lesson)?.script], [
      ["unsaved"],
      true,
      runOf("echo mine"),
    ]);
  }
});

Deno.test("a run that is damaged, of another export, or replaced by a link or a second tab is reported and kept", () => {
  for (const notice of ["damaged", "otherExport", "replaced"] as const) {
    const items = new Map<string, string>();
    openPage(items).work.saveRun(runOf("earlier"));
    if (notice === "damaged") items.forEach((value, key) => items.set(key, value.slice(0, -5)));
    const { work, notices } = openPage(items, { planId: notice === "otherExport" ? "b" : "a" });
    if (notice !== "replaced") assert.equal(work.resume(lesson), undefined);
    work.saveRun(runOf("later"));
    assert.ok(notices.has(notice), notice);
    assert.match(openPage(items).work.text(), /earlier.*\$ later/s);
  }
});

Deno.test("a resumed run leaves out the hours in which its page was idle, and says so", () => {
  const { work, notices } = openPage(new Map());
  work.saveRun(runOf("true", [1_000, 9e6, 9e6 + 500]));
  work.saveTime({ script: lesson, atMs: 8e7 });
  const script = runOf("true", [1_000, maxPauseMs + 1_000, maxPauseMs + 1_500]);
  assert.deepEqual([work.resume(lesson), [...notices]], [{ script, atMs: 2 * maxPauseMs + 1_500 }, ["shortened"]]);
});

Deno.test("the actions that a reader leaves behind by going back stay in the download", () => {
  const { work, notices } = openPage(new Map());
  work.saveRun(runOf("echo first"));
  work.saveRun(runOf("echo first", [500, 2_000]));
  assert.equal(notices.size, 0);
  work.saveRun(runOf("echo second"));
  assert.deepEqual([[...notices], work.text().includes("echo first")], [["replaced"], true]);
});

Deno.test("a resumed run keeps the pauses before an action that quotes what time has decided", () => {
  for (const line of ["kubectl logs c-29453774-4hp4g", `echo 'resourceVersion: "812"'`, "curl 10.244.1.7"]) {
    const { work } = openPage(new Map());
    work.saveRun(runOf(line, [9e5]));
    work.saveTime({ script: lesson, atMs: 8e7 });
    assert.deepEqual(work.resume(lesson), { script: runOf(line, [9e5]), atMs: 9e5 + maxPauseMs });
  }
});
