import assert from "node:assert/strict";
import { isSystemError, systemFailure } from "../cluster/system/system_errors.ts";
import { positiveIntegerParser } from "./flags.ts";
import { kebabCase } from "../base/values/mod.ts";
import { runVerb } from "./frame.ts";
import { defineVerb, type Verb, type VerbGroup } from "./verb.ts";
import { verbs } from "./verbs/mod.ts";

Deno.test("the CLI dispatcher passes parsed flags and arguments to the matching subcommand, and returns its exit code", async () => {
  const seen: unknown[] = [];
  const sample = defineVerb({
    name: "paint",
    summary: "for this test",
    takes: { wall: { help: "which" }, tools: { help: "with what", optional: true, many: true } },
    flags: {
      coats: { value: "<n>", help: "how many", parse: positiveIntegerParser(9), default: 2 },
      inkColour: { value: "<colour>", help: "which", choices: ["red", "blue"] },
      dry: { help: "only look" },
    },
    async run({ wall, tools, coats, inkColour, dry }) {
      seen.push([wall, tools, coats, inkColour, dry]);
      return coats;
    },
  });
  const grouped: VerbGroup = { name: "house", summary: "verbs of a group", verbs: [sample] };
  assert.equal(await runVerb([sample], ["paint", "north"]), 2);
  assert.equal(await runVerb([grouped], ["house", "paint", "--ink-colour=red", "--coats", "3", "east", "a", "b"]), 3);
  assert.deepEqual(seen, [["north", [], 2, undefined, false], ["east", ["a", "b"], 3, "red", false]]);
});

Deno.test("the CLI dispatcher runs the version subcommand for --version", async () => {
  const version = defineVerb({ name: "version", summary: "for this test", run: async () => 7 });
  assert.equal(await runVerb([version], ["--version"]), 7);
});

Deno.test("every CLI subcommand has a description, and no two of its flags share a name", () => {
  const all = (each: Verb | VerbGroup): readonly Verb[] => "verbs" in each ? each.verbs : [each];
  for (const { name, summary, flags, takes } of verbs.flatMap(all)) {
    assert.match(summary, /^\S.*[^.]$/, name);
    const given = [...Object.keys(flags), ...Object.keys(takes)];
    assert.equal(new Set(given.map(kebabCase)).size, given.length, name);
    const letters = Object.values(flags).flatMap(({ short }) => short ?? []);
    assert.equal(new Set(letters).size, letters.length, name);
  }
});

Deno.test("systemFailure() reports the operating system's error, its location and a fix", async () => {
  const refused = await Deno.writeTextFile("/proc/nowhere/file", "").catch((error: unknown) => error);
  assert.ok(isSystemError(refused) && !isSystemError(new TypeError("a mistake")));
  const { reason, path } = systemFailure(refused);
  assert.deepEqual([reason, path], ["No such file or directory", "/proc/nowhere/file"]);
  const full = systemFailure(new Error("No space left on device (os error 28): writefile '/a/b'"));
  assert.deepEqual(full, { reason: "No space left on device", path: "/a/b", way: "make room on the disk" });
});

Deno.test("a CLI command whose apiserver does not respond exits with 1 and advice instead of a stack trace", async () => {
  const script = `
    import { runVerb } from "${import.meta.resolve("./frame.ts")}";
    import { defineVerb } from "${import.meta.resolve("./verb.ts")}";
    import { TransportError } from "${import.meta.resolve("../client/mod.ts")}";
    const run = () => Promise.reject(new TransportError("unknown", "no apiserver answers"));
    Deno.exit(await runVerb([defineVerb({ name: "ask", summary: "asks", run })], ["ask"]));`;
  const { code, stderr } = await new Deno.Command(Deno.execPath(), { args: ["eval", script] }).output();
  assert.match(new TextDecoder().decode(stderr), /no apiserver answers\n.* status shows .*\n$/);
  assert.equal(code, 1);
});
