import assert from "node:assert/strict";
import type { DiskSpace } from "../../../platform/mod.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { parseSpec } from "../../directory/mod.ts";
import { ScratchHome, specText } from "../../testing.ts";
import { hostProblems } from "./host_problems.ts";

async function problemsOfStopped(space: Partial<DiskSpace>): Promise<string> {
  using _home = new ScratchHome({});
  const { platform } = createWorld({ seed: 1 }).host("h");
  const roomy = { totalBytes: 1e11, freeBytes: 1e10, totalFiles: 1e6, freeFiles: 1e5 };
  const disk = { ...platform.disk, space: () => Promise.resolve({ ...roomy, ...space }) };
  const problems = await hostProblems(parseSpec(specText("a"), "spec"), null, { ...platform, disk });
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
