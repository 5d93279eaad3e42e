import assert from "node:assert/strict";
import { badCommands, tryBadCommands } from "../commands/bad_values.ts";
import { populate } from "../commands/fixture.ts";
import { interrupt, scenarios } from "../commands/interruptions.ts";
import { TestHome } from "../e2e/harness.ts";

/** A slice of `deno task soak:commands`. */
Deno.test("cluster: CLI commands with invalid arguments change nothing, and killed commands can be completed afterwards", async (t) => {
  await using test = await TestHome.make();
  await populate(test);

  await t.step("bad values of flags and arguments change nothing", async () => {
    const all = badCommands(test);
    const known = [/^up --control-planes=2 /, /^up --workers=0 /, /^image rm -- app:1 \.\./, /^chaos run --json=\//];
    const slice = all.filter((command, i) => i % 40 === 0 || known.some((line) => line.test(command.join(" "))));
    assert.ok(all.length > 1_000, `only ${all.length} commands`);
    assert.deepEqual(await tryBadCommands(test, slice), []);
  });

  const steps = [["up", 3], ["up", 34], ["down", 9], ["federation up", 60], [
    "scale hollow-nodes from 1 to 3",
    3,
  ]] as const;
  for (const [title, step] of steps) {
    await t.step(`${title}, killed at step ${step}, is finished by repeating it or by start`, async () => {
      const scenario = scenarios(test).find((each) => each.title === title) ?? assert.fail(title);
      assert.ok(await interrupt(test, scenario, step), "it has fewer steps");
      await scenario.after?.();
    });
  }
});
