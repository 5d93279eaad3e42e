import assert from "node:assert/strict";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import { mountOverlay } from "./overlay.ts";

Deno.test("mountOverlay() turns off the kernel's defaults that leave partial files in the upper directory", () => {
  const calls: unknown[][] = [];
  const steps = { must: (...call: unknown[]) => calls.push(call) } as unknown as SyscallListBuilder;
  const overlay = { lower: ["/l/a"], directory: "/c", isWritable: true, flags: 0, label: "", isMapped: false };
  mountOverlay(steps, { ...overlay, isRoot: true });
  assert.match(String(calls.at(-1)), /,metacopy=off,redirect_dir=off/);
  mountOverlay(steps, { ...overlay, isRoot: false });
  assert.doesNotMatch(String(calls.at(-1)), /redirect_dir/, "the kernel refuses that option beside userxattr");
});
