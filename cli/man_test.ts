import assert from "node:assert/strict";
import { testWith } from "../platform/deno/test_tools.ts";
import { manualPage } from "./man.ts";
import { manualText } from "./man_words.ts";
import { defineVerb } from "./verb.ts";
import { verbs } from "./verbs/mod.ts";

const page = manualPage(verbs, { ...manualText, version: "1.2.3" });

Deno.test("the man page has a section for each subcommand, nested ones included, and lists flags", () => {
  for (const words of ["up", "member add", "chaos partition", "completion"]) {
    assert.match(page, new RegExp(`^\\.SS ${words}( |$)`, "m"));
  }
  assert.match(page, /^\\fB\\-\\-control\\-planes\\fR <n>$/m);
});

Deno.test("the man page escapes dots, quotes, dashes and backslashes, so that no text becomes a roff request", () => {
  const odd = defineVerb({
    name: "odd",
    summary: ".so /etc/passwd",
    notes: "'quoted'\n.de x\na\\b -c",
    run: async () => {},
  });
  const lines = manualPage([odd], { ...manualText, version: "1" }).split("\n");
  assert.ok(lines.includes("\\&.so /etc/passwd."));
  assert.ok(lines.includes("\\&'quoted'") && lines.includes("\\&.de x") && lines.includes("a\\eb \\-c"));
});

testWith(["groff"], "groff renders the man page without a warning", async () => {
  const child = new Deno.Command("groff", { args: ["-man", "-Tutf8", "-ww", "-z"], stdin: "piped", stderr: "piped" })
    .spawn();
  const writer = child.stdin.getWriter();
  await writer.write(new TextEncoder().encode(page));
  await writer.close();
  assert.equal(new TextDecoder().decode((await child.output()).stderr), "");
});
