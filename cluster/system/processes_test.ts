import assert from "node:assert/strict";
import { identifyProcess, isAlive, residentBytes, terminateProcesses } from "./processes.ts";

Deno.test("terminateProcesses() ends a whole process group, SIGKILLing what ignores SIGTERM", async () => {
  const stubborn = new Deno.Command("sh", {
    args: ["-c", 'trap "" TERM; echo armed; while :; do sleep 1; done'],
    detached: true,
    stdin: "null",
    stdout: "piped",
    stderr: "null",
  }).spawn();
  const reader = stubborn.stdout.getReader();
  assert.equal(new TextDecoder().decode((await reader.read()).value), "armed\n");
  const process = identifyProcess(stubborn.pid);
  assert.ok(process !== null && isAlive(process));
  await terminateProcesses([process], 200);
  assert.ok(!isAlive(process));
  assert.equal((await stubborn.status).signal, "SIGKILL");
  await reader.cancel();
});

Deno.test("isAlive() is false when a recorded pid has been reused by a process with another start time", () => {
  const self = identifyProcess(Deno.pid);
  assert.ok(self !== null && isAlive(self));
  assert.ok(!isAlive({ pid: Deno.pid, startTime: "1" }));
});

Deno.test("residentBytes() returns a process's resident memory, and 0 for a missing process", () => {
  assert.ok(residentBytes(Deno.pid) > 1e6);
  assert.equal(residentBytes(0x7ffffff0), 0);
});
