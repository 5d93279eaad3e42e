import assert from "node:assert/strict";
import { prng } from "../../../base/prng.ts";
import { parseMode } from "./mode.ts";
import { skipIf } from "../../../platform/deno/test_tools.ts";

Deno.test({
  ...skipIf(Deno.build.os === "linux" ? null : "needs Linux", "parseMode() changes a file's mode as chmod(1) does"),
}, async () => {
  const random = prng(1);
  const some = (letters: string) => [...letters].filter(() => random.int(3) === 0).join("");
  const action = () => `${"+-="[random.int(3)]}${random.int(5) === 0 ? "ugo"[random.int(3)] : some("rwxXst")}`;
  const clause = () => some("ugoa") + action() + (random.int(4) === 0 ? action() : "");
  const cases = Array.from({ length: 100 }, () => ({
    before: random.int(0o10000),
    text: random.int(2) === 0 ? clause() : `${clause()},${clause()}`,
  }));
  const file = await Deno.makeTempFile();
  try {
    const lines = cases.map(({ before, text }) => `chmod ${before.toString(8)} $0; chmod -- ${text} $0; stat -c %a $0`);
    const { stdout } = await new Deno.Command("sh", { args: ["-c", `umask 0; ${lines.join("\n")}`, file] }).output();
    const wanted = new TextDecoder().decode(stdout).split("\n");
    for (const [i, { before, text }] of cases.entries()) {
      assert.equal(parseMode(text)?.(before, false).toString(8), wanted[i], `${text} on ${before.toString(8)}`);
    }
  } finally {
    await Deno.remove(file);
  }
  assert.equal(parseMode("a=rX")?.(0o600, true), 0o555);
  for (const text of ["", "u", "u+q", "8", "u+x,", "u=gw"]) assert.equal(parseMode(text), null, text);
});
