/** Lists carried out for real: on this processor by the kernel, on the other one by qemu's, where that is installed. */
import { deepStrictEqual as deepEqual } from "node:assert/strict";
import { skipIf, testWith } from "../../platform/deno/test_tools.ts";
import { AT_FDCWD, CLONE } from "./constants.ts";
import { errorNumber } from "./errors.ts";
import { bootProgram, syscallListAddress } from "./executable.ts";
import type { CpuArchitecture } from "./numbers.ts";
import { addressOf, encodeSyscallList, valueAt, wordArray } from "./program.ts";
import { failedStepExitCode, SyscallListBuilder } from "./steps.ts";

function exists(path: string): boolean {
  try {
    Deno.statSync(path);
    return true;
  } catch {
    return false;
  }
}

function emulator(processor: CpuArchitecture): string | null {
  return ["/usr/bin", "/bin"].flatMap((directory) => {
    return [`${directory}/qemu-${processor}-static`, `${directory}/qemu-${processor}`];
  }).find(exists) ?? null;
}

interface Outcome {
  readonly code: number;
  readonly said: string;
  /** As the list reports it. */
  readonly failure: { readonly errno: number; readonly step: string } | null;
}

async function run(processor: CpuArchitecture, add: (steps: SyscallListBuilder) => void): Promise<Outcome> {
  const directory = await Deno.makeTempDir({ prefix: "steps-" });
  try {
    const steps = new SyscallListBuilder(2);
    add(steps);
    await Deno.writeFile(`${directory}/boot`, bootProgram(processor), { mode: 0o755 });
    await Deno.writeFile(`${directory}/list`, encodeSyscallList(steps.finish(), syscallListAddress, processor));
    const [program, args] = processor === Deno.build.arch
      ? [`${directory}/boot`, []]
      : [emulator(processor) ?? "", [`${directory}/boot`]];
    const { code, stdout, stderr } = await new Deno.Command(program, { args, cwd: directory }).output();
    const text = new TextDecoder();
    const errno = stderr.length < 4 ? 0 : -new DataView(stderr.buffer, stderr.byteOffset).getInt32(0, true);
    const failure = stderr.length === 0 ? null : { errno, step: text.decode(stderr.subarray(4, stderr.indexOf(0, 4))) };
    return { code, said: text.decode(stdout), failure };
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

function say(steps: SyscallListBuilder, text: string): void {
  steps.may("write", 1, text, text.length);
}

for (const processor of ["x86_64", "aarch64"] as const) {
  const isRunnable = processor === Deno.build.arch || emulator(processor) !== null;
  const programs = isRunnable ? [] : [`qemu-${processor}`];
  const obstacle = Deno.build.os === "linux" ? null : "needs Linux";
  const test = (name: string, fn: () => Promise<void>) =>
    testWith(programs, skipIf(obstacle, `${processor}: ${name}`), fn);

  test("a failing system call step reports its name and errno and exits, unless that errno is marked as tolerated", async () => {
    const outcome = await run(processor, (steps) => {
      steps.must("make what is there", "mkdirat", AT_FDCWD, "/tmp", 0o755);
      steps.unless("ENOENT", "EEXIST");
      say(steps, "went on\n");
      steps.must("enter /no/such", "chdir", "/no/such");
      steps.unless("EEXIST");
      say(steps, "never said\n");
    });
    const failure = { errno: errorNumber("ENOENT"), step: "enter /no/such" };
    deepEqual(outcome, { code: failedStepExitCode, said: "went on\n", failure });
  });

  test("SyscallListBuilder.fork() runs steps in a child process, and mustBeZero() fails on its non-zero wait status", async () => {
    const outcome = await run(processor, (steps) => {
      const child = steps.fork("start a child", 0, () => {
        say(steps, "child\n");
        steps.may("exit_group", 7);
      });
      const status = new Uint8Array(8);
      steps.must("wait for it", "wait4", child, status, 0, 0);
      steps.mustBeZero("end well", addressOf(status));
    });
    deepEqual(outcome, { code: failedStepExitCode, said: "child\n", failure: { errno: -0x700, step: "end well" } });
  });
}

Deno.test({
  // Only the machine's own processor is tried, because qemu's user mode does not know such processes.
  ...skipIf(
    Deno.build.os === "linux" ? null : "needs Linux",
    "a prepared list of syscalls runs in a helper process that shares memory, and in a thread that can be joined",
  ),
  async fn() {
    const outcome = await run(Deno.build.arch, (steps) => {
      const ends = new Uint8Array(16);
      const sibling = steps.inHelper("start a helper", () => {
        steps.must("make a pipe", "pipe2", ends, 0);
        return steps.fork("start a sibling", CLONE.PARENT, () => {
          steps.may("write", valueAt(ends, 4), "through the pipe\n", 17);
          steps.may("exit_group", 0);
        });
      });
      steps.may("close", valueAt(ends, 4));
      const copy = steps.thread("copy", () => steps.relay(valueAt(ends, 0), 1));
      steps.must("wait for the sibling", "wait4", sibling, 0, 0, 0);
      steps.join(copy, 5);
      steps.must("exec", "execve", "/bin/sh", wordArray("sh", "-c", "echo done", 0), wordArray(0));
    });
    deepEqual(outcome, { code: 0, said: "through the pipe\ndone\n", failure: null });
  },
});
