import assert from "node:assert/strict";
import { diskLabel } from "../../../api/volume_binding.ts";
import type { DiskSpace } from "../../../platform/mod.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { clusterPaths, parseSpec } from "../../directory/mod.ts";
import { hostPlatform, identifyProcess } from "../../system/mod.ts";
import { isStopped } from "../../host/supervisor/mod.ts";
import { poll } from "../../../platform/async/mod.ts";
import { ScratchHome, specText } from "../../testing.ts";
import { hostProblems, unfinishedProblems } from "./host_problems.ts";
import { lostVolumesProblem } from "./volume_problems.ts";

async function problemsOfStopped(space: Partial<DiskSpace>): Promise<string> {
  using _home = new ScratchHome({});
  const world = createWorld({ seed: 1 });
  const { platform } = world.host("h");
  const roomy = { totalBytes: 1e11, freeBytes: 1e10, totalFiles: 1e6, freeFiles: 1e5 };
  const disk = { ...platform.disk, space: () => Promise.resolve({ ...roomy, ...space }) };
  const problems = await world.complete(hostProblems(parseSpec(specText("a"), "spec"), null, { ...platform, disk }));
  return problems.map(({ cause, cure }) => `${cause}: ${cure}`).join("\n");
}

Deno.test("doctor reports a disk without free inodes, unless its file system does not count them", async () => {
  assert.match(await problemsOfStopped({ freeFiles: 0 }), /is full \(0 inodes are free\).*delete files/);
  assert.equal(await problemsOfStopped({ totalFiles: 0, freeFiles: 0 }), "");
  assert.equal(await problemsOfStopped({}), "");
});

Deno.test("doctor reports a full disk under a stopped cluster, and advises cluster start", async () => {
  assert.match(await problemsOfStopped({ freeBytes: 0 }), /0 MB are free.*cluster start --name a$/);
});

Deno.test("lostVolumesProblem() reports only this machine's bound PersistentVolumes whose directories are missing", async () => {
  using home = new ScratchHome({ "a/volumes/whole/file": "" });
  const volume = (name: string, phase: string, annotations = {}) => ({
    metadata: { annotations: { "pv.kubernetes.io/provisioned-by": "sauropod.dev/local", ...annotations } },
    spec: { hostPath: { path: `/old/volumes/${name}` }, claimRef: { namespace: "ns", name } },
    status: { phase },
  });
  const others = [volume("whole", "Bound"), volume("old", "Released"), volume("far", "Bound", { [diskLabel]: "m" })];
  const spec = parseSpec(specText("a"), "spec");
  assert.equal(await lostVolumesProblem(spec, others), null);
  assert.equal(
    (await lostVolumesProblem(spec, [...others, volume("db", "Bound")]))?.cause,
    `The directories of bound volumes are missing: ${home.path}/a/volumes/db (claim ns/db)`,
  );
});

Deno.test("status reports a backup that is suspended while it has containers paused", async () => {
  await using backup = new Deno.Command("sleep", { args: ["60"] }).spawn();
  const record = JSON.stringify({ backup: identifyProcess(backup.pid), writers: [] });
  using _home = new ScratchHome({ [`a/${clusterPaths.pausedWriters}`]: record });
  const cures = async () =>
    (await unfinishedProblems(parseSpec(specText("a"), "spec"), hostPlatform)).map(({ cure }) => cure);
  assert.deepEqual(await cures(), []);
  backup.kill("SIGSTOP");
  await poll(hostPlatform, { timeoutMs: 10_000, intervalMs: 10 }, () => isStopped(backup.pid));
  const found = await cures();
  backup.kill("SIGKILL");
  assert.deepEqual(found, [`resume it with fg, or end it with kill -KILL ${backup.pid}`]);
});
