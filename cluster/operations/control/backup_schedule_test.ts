import assert from "node:assert/strict";
import { fromUtf8 } from "../../../base/bytes.ts";
import { writeText } from "../../../platform/files.ts";
import type { ChildProcess } from "../../../platform/mod.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { clusterPaths, parseSpec } from "../../directory/mod.ts";
import { ScratchHome, specText } from "../../testing.ts";
import { hostPlatform } from "../../system/mod.ts";
import {
  backupDirectory,
  backupProblem,
  isBackupDue,
  pruneBackups,
  removeTempFiles,
  runBackupSchedule,
  scheduledBackupPath,
  scheduledBackups,
} from "./backup_schedule.ts";

const hour = 3_600_000;

Deno.test("isBackupDue() waits for the interval after the newest backup, and ignores those from the future", () => {
  const at = (...hours: number[]) => hours.map((each) => ({ path: "", savedAtMs: each * hour }));
  const due = [at(), at(1, 9), at(1, 8), at(1, 99)].map((backups) => isBackupDue(backups, 12 * hour, 20 * hour));
  assert.deepEqual(due, [true, false, true, true]);
});

Deno.test("pruneBackups() removes only this cluster's oldest scheduled backups, and never the one just saved", async () => {
  const home = await Deno.makeTempDir();
  const before = Deno.env.get("SAUROPOD_HOME");
  Deno.env.set("SAUROPOD_HOME", home);
  try {
    const spec = { name: "a", clusterId: "11111111-x" };
    const at = (hours: number) => scheduledBackupPath(spec, hours * hour);
    const foreign = [
      scheduledBackupPath({ ...spec, clusterId: "22222222" }, 0),
      `${at(0)}.mine`,
      at(0).replace(/\.backup$/, "-x.backup"),
    ];
    const draft = `${at(5)}.11111111.tmp`;
    await Deno.mkdir(backupDirectory(spec), { recursive: true });
    for (const path of [...[1, 2, 3, 4].map(at), ...foreign, draft]) await Deno.writeTextFile(path, "");
    await pruneBackups(spec, at(1), 3, hostPlatform.disk); // as after a clock was set back
    await removeTempFiles(spec, hostPlatform.disk);
    assert.deepEqual((await scheduledBackups(spec, hostPlatform.disk)).map(({ path }) => path), [at(3), at(4), at(1)]);
    // The order of saving decides, so backups from before the step do not outlive those from after it.
    await Deno.writeTextFile(at(2), "");
    await pruneBackups(spec, at(2), 3, hostPlatform.disk);
    assert.deepEqual((await scheduledBackups(spec, hostPlatform.disk)).map(({ path }) => path), [at(4), at(1), at(2)]);
    for (const path of foreign) await Deno.stat(path);
    await assert.rejects(Deno.stat(draft), Deno.errors.NotFound);
  } finally {
    if (before === undefined) Deno.env.delete("SAUROPOD_HOME");
    else Deno.env.set("SAUROPOD_HOME", before);
    await Deno.remove(home, { recursive: true });
  }
});

/** Runs a schedule whose saves never end by themselves. */
async function hangingSchedule() {
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("here");
  const spec = parseSpec(specText("a", { backupSchedule: { everyMs: 2 * hour, keep: 1 } }), "spec");
  const state = { spec, signals: [] as string[], spawned: 0 };
  function spawn(): ChildProcess {
    state.spawned++;
    const exit = Promise.withResolvers<{ code: number }>();
    const kill = (signal: string) => (state.signals.push(signal), exit.resolve({ code: 137 }));
    return { exited: exit.promise, kill, stdout: null, stderr: null } as unknown as ChildProcess;
  }
  const draft = `${scheduledBackupPath(spec, 0)}.12345678.tmp`;
  for (const path of [clusterPaths.run, backupDirectory(spec)]) await world.complete(platform.disk.mkdir(path));
  await world.complete(writeText(platform.disk, draft, "half"));
  void runBackupSchedule(() => state.spec, new AbortController().signal, {
    ...platform,
    processes: { ...platform.processes, spawn },
  });
  const readAt = async (ms: number, path: string) => {
    await world.run(ms);
    return await world.complete(platform.disk.readFile(path).then(fromUtf8, () => ""));
  };
  return { state, draft, readAt };
}

Deno.test("a scheduled backup that hangs is reported after ten minutes, killed after its interval, and tried again", async () => {
  const { state, readAt } = await hangingSchedule();
  assert.equal(await readAt(9 * 60_000, clusterPaths.backupHanging), "");
  assert.notEqual(await readAt(11 * 60_000, clusterPaths.backupHanging), "");
  assert.match(await readAt(2 * hour + 60_000, clusterPaths.backupFailure), /hung, and was ended/);
  assert.deepEqual([state.signals, state.spawned], [["SIGKILL"], 2]);
});

Deno.test("disabling scheduled backups kills a running backup, and deletes its temporary file and its hang and failure markers", async () => {
  const { state, draft, readAt } = await hangingSchedule();
  assert.equal(await readAt(11 * 60_000, draft), "half");
  state.spec = { ...state.spec, backupSchedule: null };
  for (const path of [draft, clusterPaths.backupHanging, clusterPaths.backupFailure]) {
    assert.equal(await readAt(11 * 60_000 + 5_000, path), "", path);
  }
  assert.deepEqual([state.signals, state.spawned], [["SIGKILL"], 1]);
});

Deno.test("backupProblem() reports a hung backup that left containers paused, even after scheduled backups are disabled", async () => {
  using _home = new ScratchHome({ "a/run/backup-hanging": "noon" });
  const problem = await backupProblem({ name: "a", clusterId: "c", backupSchedule: null }, hostPlatform.disk);
  assert.match(problem?.cause ?? "", /of noon has not finished.*paused/);
});

Deno.test("backupProblem() reports a failed save, and a dangling link or a file in place of the backups' directory", async () => {
  using home = new ScratchHome({ ".backups/file": "", "failed/run/backup-failure": "no room" });
  await Deno.symlink(`${home.path}/gone`, `${home.path}/.backups/link`);
  const causeFor = async (name: string) =>
    (await backupProblem({ name, clusterId: "c", backupSchedule: { everyMs: hour, keep: 1 } }, hostPlatform.disk))
      ?.cause;
  assert.match(await causeFor("link") ?? "", /link is a link to .*gone, which does not exist/);
  assert.match(await causeFor("file") ?? "", /Not a directory/);
  assert.equal(await causeFor("failed"), "The last scheduled backup failed: no room");
  assert.equal(await causeFor("new"), undefined);
});
