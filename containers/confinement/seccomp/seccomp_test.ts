import { deepStrictEqual as deepEqual, ok, rejects, strictEqual as equal, throws } from "node:assert/strict";
import fc from "fast-check";
import { createDisk } from "../../../platform/deno/disk.ts";
import { compileSeccomp, readSeccompProfile, runtimeDefault, SeccompError, seccompFilter } from "./mod.ts";
import { enosysAction, epermAction, seccompActions, type SeccompCondition, type SeccompProfile } from "./profile.ts";
import { type Abi, systemCallNames, systemCallNumber } from "../../syscalls/table.ts";
import { runFilter } from "./testing.ts";
import { skipIf } from "../../../platform/deno/test_tools.ts";

const architectures = { x86_64: 0xc000_003e, i386: 0x4000_0003, aarch64: 0xc000_00b7, arm: 0x4000_0028 } as const;
const { allow, killProcess } = seccompActions;

function answer(filter: Uint8Array, abi: Abi, name: string, ...args: (bigint | number)[]): number {
  const number = systemCallNumber(name, abi);
  ok(number !== null, `${name} of ${abi}`);
  return runFilter(filter, { architecture: architectures[abi], number, args: args.map(BigInt) }).action;
}

const plain = { processor: "x86_64", capabilities: ["CHOWN", "SYS_CHROOT"] } as const;
const admin = { processor: "x86_64", capabilities: ["SYS_ADMIN"] } as const;

Deno.test("the runtimeDefault seccomp profile allows ordinary system calls, and denies those that affect the host", () => {
  for (const processor of ["x86_64", "aarch64"] as const) {
    const filter = compileSeccomp(runtimeDefault, { ...plain, processor });
    const answers = (...names: string[]) => names.map((name) => answer(filter, processor, name));
    deepEqual(answers("openat", "futex", "chroot", "ptrace"), [allow, allow, allow, allow]);
    const refused = ["mount", "bpf", "init_module", "keyctl", "io_uring_setup", "unshare", "setns", "userfaultfd"];
    for (const name of refused) equal(answer(filter, processor, name), epermAction, name);
    equal(answer(filter, processor, "clone3"), enosysAction);
    equal(answer(filter, processor, "clone", 0x11), allow);
    equal(answer(filter, processor, "clone", 0x1000_0011), epermAction, "CLONE_NEWUSER");
    deepEqual([1, 2, 38, 39, 40, 41].map((family) => answer(filter, processor, "socket", family)), [
      allow,
      allow,
      epermAction,
      allow,
      epermAction,
      allow,
    ]);
    deepEqual([0, 8, 4, 0xffff_ffff].map((each) => answer(filter, processor, "personality", each)), [
      allow,
      allow,
      epermAction,
      allow,
    ]);
  }
});

Deno.test("the runtimeDefault seccomp profile allows mount, bpf and unshare for a container with CAP_SYS_ADMIN", () => {
  const filter = compileSeccomp(runtimeDefault, admin);
  for (const name of ["mount", "bpf", "unshare", "clone3"]) equal(answer(filter, "x86_64", name), allow, name);
  equal(answer(filter, "x86_64", "clone", 0x1000_0011), allow);
  equal(answer(filter, "x86_64", "chroot"), epermAction);
});

Deno.test("compileSeccomp() filters 32-bit programs by their own system call numbers only", () => {
  const filter = compileSeccomp(runtimeDefault, plain);
  equal(answer(filter, "i386", "mount"), epermAction);
  equal(answer(filter, "i386", "openat"), allow);
  const shown = (architecture: number, number: number) => runFilter(filter, { architecture, number, args: [] }).action;
  equal(shown(architectures.x86_64, 0x4000_0000 + 1), enosysAction, "x32");
  equal(shown(architectures.x86_64, 5000), enosysAction, "a call that is newer than the profile");
  equal(shown(architectures.aarch64, 1), killProcess);
  const only64 = compileSeccomp({ ...runtimeDefault, abis: [] }, plain);
  equal(answer(only64, "i386", "openat"), killProcess);
});

Deno.test("compileSeccomp() decides any system call in a few BPF instructions", () => {
  for (const processor of ["x86_64", "aarch64"] as const) {
    const filter = compileSeccomp(runtimeDefault, { ...plain, processor });
    ok(filter.length / 8 < 600, `${filter.length / 8} instructions`);
    for (let number = 0; number < 500; number++) {
      const { steps } = runFilter(filter, { architecture: architectures[processor], number, args: [1n, 1n] });
      ok(steps <= 34, `${steps} steps for ${number}`);
    }
  }
});

/** Evaluates the profile in the slowest and plainest way, as a reference for the compiled filter. */
function expected(profile: SeccompProfile, number: number, args: readonly bigint[]): number {
  const holds = ({ index, op, value, valueTwo }: SeccompCondition): boolean => {
    const arg = args[index] ?? 0n;
    switch (op) {
      case "EQ":
        return arg === value;
      case "NE":
        return arg !== value;
      case "LT":
        return arg < value;
      case "LE":
        return arg <= value;
      case "GT":
        return arg > value;
      case "GE":
        return arg >= value;
      case "MASKED_EQ":
        return (arg & value) === valueTwo;
    }
  };
  const numbersOf = (names: readonly string[]) => names.map((name) => systemCallNumber(name, "x86_64"));
  const mine = profile.rules.filter(({ names }) => numbersOf(names).includes(number));
  const found = mine.find(({ conditions }) => conditions.length === 0) ??
    mine.find(({ conditions }) => conditions.every(holds));
  if (found !== undefined) return found.action;
  const newest = Math.max(0, ...profile.rules.flatMap(({ names }) => numbersOf(names)).map((each) => each ?? 0));
  return number > newest && profile.defaultAction !== allow ? enosysAction : profile.defaultAction;
}

const words = fc.oneof(fc.bigInt(0n, 3n), fc.constantFrom(1n << 32n, (1n << 32n) + 1n, (1n << 64n) - 1n, 0xffff_ffffn));
const action = fc.constantFrom(allow, epermAction, seccompActions.log, killProcess);
const condition = fc.record({
  index: fc.nat(1),
  op: fc.constantFrom("NE", "LT", "LE", "EQ", "GE", "GT", "MASKED_EQ" as const),
  value: words,
  valueTwo: words,
});
const names = systemCallNames();
const rule = fc.record({
  names: fc.array(fc.constantFrom(...names), { minLength: 1, maxLength: 12 }),
  action,
  conditions: fc.array(condition, { maxLength: 3 }),
});

Deno.test("a compiled seccomp filter agrees with its profile, for any profile and system call", () => {
  const profile = fc.record({
    defaultAction: fc.constantFrom(allow, epermAction),
    abis: fc.constant([]),
    rules: fc.array(rule, { maxLength: 60 }),
  });
  const args = fc.tuple(words, words);
  fc.assert(
    fc.property(profile, fc.array(args, { minLength: 1, maxLength: 4 }), (profile, calls) => {
      const filter = compileSeccomp(profile, { processor: "x86_64", capabilities: [] });
      for (let number = 0; number < 480; number++) {
        for (const args of calls) {
          const { action } = runFilter(filter, { architecture: architectures.x86_64, number, args });
          equal(action, expected(profile, number, args), `call ${number} with ${args}`);
        }
      }
    }),
    { seed: 11, numRuns: 40 },
  );
});

Deno.test("readSeccompProfile() reads the profiles of OCI runtimes and of Docker", () => {
  const profile = readSeccompProfile(`{
    "defaultAction": "SCMP_ACT_ERRNO", "defaultErrnoRet": 38,
    "archMap": [{"architecture": "SCMP_ARCH_X86_64", "subArchitectures": ["SCMP_ARCH_X86", "SCMP_ARCH_X32"]}],
    "syscalls": [
      {"names": ["read", "call_of_tomorrow"], "action": "SCMP_ACT_ALLOW", "args": null, "comment": "", "includes": {}},
      {"name": "write", "action": "SCMP_ACT_LOG", "args": [{"index": 1, "value": 18446744073709551615, "op": "SCMP_CMP_EQ"}]},
      {"names": ["kill"], "action": "SCMP_ACT_ALLOW", "args": [
        {"index": 0, "value": 1, "op": "SCMP_CMP_EQ"}, {"index": 0, "value": 2, "op": "SCMP_CMP_EQ"}]},
      {"names": ["ptrace"], "action": "SCMP_ACT_ALLOW", "includes": {"minKernel": "4.8"}},
      {"names": ["bpf"], "action": "SCMP_ACT_ALLOW", "includes": {"caps": ["CAP_BPF"], "arches": ["amd64"]}}
    ]}`);
  const filter = compileSeccomp(profile, { processor: "x86_64", capabilities: ["BPF"], kernel: [4, 4] });
  equal(answer(filter, "x86_64", "read"), allow);
  equal(answer(filter, "i386", "read"), allow);
  equal(answer(filter, "x86_64", "write", 0, (1n << 64n) - 1n), seccompActions.log);
  equal(answer(filter, "x86_64", "write", 0, 1), enosysAction);
  deepEqual([1, 2, 3].map((each) => answer(filter, "x86_64", "kill", each)), [allow, allow, enosysAction]);
  equal(answer(filter, "x86_64", "ptrace"), enosysAction);
  equal(answer(filter, "x86_64", "bpf"), allow);
});

Deno.test("readSeccompProfile() names the field that is wrong", () => {
  const rejected = (text: string, words: RegExp) => {
    throws(() => readSeccompProfile(text), (error) => error instanceof SeccompError && words.test(error.message));
  };
  rejected("{", /not JSON/);
  rejected("[]", /the profile must be an object/);
  rejected("{}", /defaultAction must be an action like SCMP_ACT_ERRNO, not undefined/);
  const withCall = (call: string) => `{"defaultAction": "SCMP_ACT_ALLOW", "syscalls": [${call}]}`;
  rejected(withCall("{}"), /syscalls\[0\] names no system call/);
  rejected(withCall(`{"names": ["a"], "action": "toString"}`), /syscalls\[0\]\.action .* not "toString"/);
  rejected(withCall(`{"names": ["a"], "action": "SCMP_ACT_NOTIFY"}`), /needs a seccomp agent/);
  rejected(
    withCall(`{"names": ["a"], "action": "SCMP_ACT_LOG", "args": [{"index": 9}]}`),
    /syscalls\[0\]\.args\[0\]\.index must be a number from 0 to 5/,
  );
});

Deno.test("seccompFilter() reports which profile file cannot be loaded, and why", async () => {
  const disk = createDisk();
  equal(await seccompFilter({ type: "Unconfined" }, disk, plain), null);
  ok((await seccompFilter({ type: "RuntimeDefault" }, disk, plain))?.length);
  const missing = { type: "Localhost", path: "/nonexistent/p.json" } as const;
  await rejects(seccompFilter(missing, disk, plain), {
    message: "Cannot load the seccomp profile /nonexistent/p.json: there is no such file on this node",
  });
});

/** In a process of its own: installs the filter that it is given, then says how three calls went. */
const confined = `
  const { symbols: c } = Deno.dlopen("libc.so.6", {
    prctl: { parameters: ["i32", "u64", "u64", "buffer", "u64"], result: "i32" },
    unshare: { parameters: ["i32"], result: "i32" },
    getppid: { parameters: [], result: "i32" },
  });
  const filter = Uint8Array.fromBase64(Deno.env.get("FILTER"));
  const program = new BigUint64Array([BigInt(filter.length / 8), Deno.UnsafePointer.value(Deno.UnsafePointer.of(filter))]);
  if (c.prctl(38, 1n, 0n, null, 0n) !== 0) throw new Error("no_new_privs");
  const before = c.unshare(0x4000000);
  if (c.prctl(22, 2n, BigInt(Deno.UnsafePointer.value(Deno.UnsafePointer.of(program))), null, 0n) !== 0) throw new Error("filter");
  console.log(before, c.unshare(0x4000000), c.getppid() > 0);
  Deno.exit(0);`;

Deno.test(
  skipIf(
    Deno.build.os === "linux" && Deno.uid() === 0 ? null : "this test runs as root",
    "the kernel loads the seccomp filter, and denies a real process the calls that the profile denies",
  ),
  async () => {
    const processor = Deno.build.arch;
    const filter = compileSeccomp(runtimeDefault, { ...plain, processor });
    const { stdout, stderr } = await new Deno.Command(Deno.execPath(), {
      args: ["eval", "--ext=js", confined],
      env: { FILTER: filter.toBase64(), NO_COLOR: "1" },
    }).output();
    equal(new TextDecoder().decode(stdout), "0 -1 true\n", new TextDecoder().decode(stderr));
  },
);
