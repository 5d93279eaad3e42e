/** Every kind of connection and every retry loop that dials, some thousands of times, each in a process of its own. */
import { deepStrictEqual as deepEqual, ok, strictEqual as equal } from "node:assert/strict";
import { fromUtf8 } from "../../base/bytes.ts";
import { inOwnNetwork } from "../../containers/testing/own_network.ts";
import type { Measured } from "../leaks/repeat_main.ts";

/** Each fault gets at least three rounds. `soak:leaks` makes them longer. */
const attemptsPerRound = Deno.env.get("LEAK_ATTEMPTS") ?? "100";
const program = new URL("../leaks/repeat_main.ts", import.meta.url).pathname;
const flags = ["--allow-all", "--no-check", "--quiet", "--v8-flags=--expose-gc"];

function linesOf(name: string, cwd: string): string[] {
  const args = ["run", ...flags, program, attemptsPerRound, name];
  const { success, stdout, stderr } = new Deno.Command(Deno.execPath(), { args, cwd }).outputSync();
  ok(success, fromUtf8(stderr));
  return fromUtf8(stdout).trim().split("\n");
}

inOwnNetwork(import.meta.url, () => {
  for (const name of linesOf("", Deno.cwd())) {
    Deno.test(`${name} leaves no memory, descriptors, timers or listeners, however it ends`, async () => {
      const directory = await Deno.makeTempDir();
      try {
        const measured: Measured[] = linesOf(name, directory).map((line) => JSON.parse(line));
        ok(measured.length >= 3);
        deepEqual(measured.filter(({ leaks }) => leaks.length > 0), []);
        for (const { fault, attempts, succeeded } of measured) {
          if (fault === "succeeding") equal(succeeded, attempts);
          if (["refused", "unreachable", "dropped", "silent", "reset"].includes(fault)) equal(succeeded, 0, fault);
        }
      } finally {
        await Deno.remove(directory, { recursive: true });
      }
    });
  }
});
