import assert from "node:assert/strict";
import { badCommands, tryBadCommands } from "../commands/bad_values.ts";
import { populate } from "../commands/fixture.ts";
import { TestHome } from "../e2e/harness.ts";

/** A slice of `deno task soak:commands values`. */
Deno.test("cluster: bad values of flags and arguments change nothing", async () => {
  await using test = await TestHome.make();
  await populate(test);
  const all = badCommands(test);
  const known = [/^up --control-planes=2 /, /^up --workers=0 /, /^image rm -- app:1 \.\./, /^chaos run --json=\//];
  const slice = all.filter((command, i) => i % 40 === 0 || known.some((line) => line.test(command.join(" "))));
  assert.ok(all.length > 1_000, `only ${all.length} commands`);
  assert.deepEqual(await tryBadCommands(test, slice), []);
});
