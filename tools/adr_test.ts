import assert from "node:assert/strict";

Deno.test("docs/adr/README.md lists every ADR with its title, and no two ADRs share a number", async () => {
  const directory = new URL("../docs/adr/", import.meta.url);
  const index = await Deno.readTextFile(new URL("README.md", directory));
  const numbers = new Set<string>();
  for await (const { name } of Deno.readDir(directory)) {
    if (name === "README.md") continue;
    const [, number, title] = /^# (\d+)\. (.*)/.exec(await Deno.readTextFile(new URL(name, directory))) ?? [];
    assert.equal(`${number}`.padStart(4, "0"), name.slice(0, 4));
    assert.ok(!numbers.has(name.slice(0, 4)), `two decisions have the number ${number}: the later one takes the next`);
    numbers.add(name.slice(0, 4));
    assert.ok(index.includes(`| [${number}](${name}) | ${title} |`), `${name} is missing, or has another title there`);
  }
});
