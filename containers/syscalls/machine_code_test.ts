import { deepStrictEqual as deepEqual, ok, strictEqual as equal } from "node:assert/strict";
import { skipIf, testWith } from "../../platform/deno/test_tools.ts";
import { firstCallRowAddress, instructions, machineCode } from "./machine_code.ts";
import { type CpuArchitecture, syscallNumber } from "./numbers.ts";
import { addressOf, Call, encodeSyscallList, valueAt, wordArray } from "./program.ts";
import { decodeArm, decodeX86, run } from "./test_processor.ts";

const processors: readonly CpuArchitecture[] = ["x86_64", "aarch64"];

Deno.test("the machine code that runs a container's setup syscalls disassembles to the documented x86-64 and arm64 instructions", () => {
  for (const processor of processors) {
    const code = machineCode(processor);
    const decode = processor === "x86_64" ? decodeX86 : decodeArm;
    let at = 0;
    for (const [, text] of instructions[processor]) {
      const decoded = decode(code, at);
      equal(decoded.text, text);
      at += decoded.length;
    }
    equal(at, code.length);
    ok(code.length <= 100, `${processor}: ${code.length} bytes`);
  }
});

Deno.test("machineCode() runs a table of system calls with their arguments, results and jumps, on x86-64 and arm64", () => {
  for (const processor of processors) {
    const buffer = new Uint8Array(8);
    const first = new Call("openat", -100, "file", 0, 1n << 40n, 5, 6);
    const failing = new Call("read", first, buffer, 8);
    const skipped = new Call("getpid");
    const handler = new Call("write", first, addressOf(failing), valueAt(buffer), wordArray("file", 7));
    const loop = new Call("close", handler);
    const end = new Call("exit_group", 0);
    failing.next.failed = handler;
    handler.next.more = loop;
    loop.next.zero = loop;
    loop.next.more = end;
    const calls = [first, failing, skipped, handler, loop, end];
    const memory = encodeSyscallList(calls, firstCallRowAddress, processor);
    const view = new DataView(memory.buffer);
    const seen: string[] = [];
    const names = new Map(calls.map((call) => [syscallNumber(call.name, processor), call.name]));
    const results: Record<string, bigint[]> = { openat: [9n], read: [-5n], write: [3n], close: [0n, 0n, 1n] };
    run(machineCode(processor), processor, memory, firstCallRowAddress, (number, args) => {
      const name = names.get(number) ?? String(number);
      seen.push(name);
      const read = (address: bigint | undefined) => Number(address) - firstCallRowAddress;
      if (name === "openat") {
        equal(new TextDecoder().decode(memory.subarray(read(args[1]), read(args[1]) + 5)), "file\0");
        deepEqual([args[0], ...args.slice(2)], [-100n, 0n, 1n << 40n, 5n, 6n]);
      }
      if (name === "read") {
        equal(args[0], 9n);
        view.setBigInt64(read(args[1]), 77n, true);
      }
      if (name === "write") {
        deepEqual([args[0], args[2]], [9n, 77n]);
        equal(view.getBigInt64(read(args[1]), true), -5n);
        equal(view.getBigInt64(read(args[3]) + 8, true), 7n);
      }
      if (name === "close") equal(args[0], 3n);
      return results[name]?.shift() ?? null;
    });
    deepEqual(seen, ["openat", "read", "write", "close", "close", "close", "exit_group"]);
  }
});

const disassemblers = {
  x86_64: ["objdump", "i386:x86-64"],
  aarch64: ["aarch64-linux-gnu-objdump", "aarch64"],
} as const;

for (const processor of processors) {
  const [program, machine] = disassemblers[processor];
  const isX86Linux = Deno.build.os === "linux" && Deno.build.arch === "x86_64";
  const title = skipIf(isX86Linux ? null : "needs Linux on x86_64", `machineCode() is what ${program} reads, too`);
  testWith([program], title, async () => {
    const file = await Deno.makeTempFile();
    try {
      await Deno.writeFile(file, machineCode(processor));
      const args = ["-D", "-b", "binary", "-m", machine, "-M", processor === "x86_64" ? "intel" : "no-aliases", file];
      const { stdout } = await new Deno.Command(program, { args }).output();
      const lines = new TextDecoder().decode(stdout).split("\n").filter((line) => /^\s+[0-9a-f]+:\t/.test(line));
      const mnemonics = lines.map((line) => line.split("\t")[2]?.trim().split(/\s/)[0]);
      deepEqual(mnemonics, instructions[processor].map(([, text]) => text.split(" ")[0]).map(plain));
    } finally {
      await Deno.remove(file);
    }
  });
}

/** Without aliases a comparison with zero is a subtraction whose result nobody keeps. */
function plain(mnemonic: string | undefined): string | undefined {
  return mnemonic === "cmp" ? "subs" : mnemonic;
}
