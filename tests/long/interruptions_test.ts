import assert from "node:assert/strict";
import { skipIf, testWith } from "../../platform/deno/test_tools.ts";
import { disturbances } from "../commands/disturbances.ts";
import { Site } from "../commands/interruptions.ts";
import { parseInterruption } from "../commands/kills.ts";
import { scenarios } from "../commands/scenarios.ts";

/** A slice of `deno task soak:commands kills`. */
const slice = [
  ["up", "interrupt-group:33"],
  ["down", "full-disk:1"],
  ["node add", "power-loss-after-commit:99"],
  ["node remove", "kill:8:0:start"],
  ["start after the supervisor's death", "kill:2"],
  ["encryption rotate", "kill:6"],
  ["backup save", "kill-tree:6"],
  ["backup restore that fails, then start", "power-loss:999"],
] as const;

testWith(["busybox"], "cluster: an interrupted command is finished by repeating it or by start", async (t) => {
  await using site = await Site.make();
  await site.populate({ fixture: { flags: ["--encrypt-secrets"] } });
  for (const [title, text] of slice) {
    const interruption = parseInterruption(text);
    const isOutOfReach = disturbances[interruption.kind].needsOwnDisk && !site.hasContainers;
    await t.step({
      ...skipIf(isOutOfReach ? "a disk of its own needs root" : null, `${title}, ${text}`),
      async fn() {
        const scenario = scenarios(site).find((each) => each.title === title) ?? assert.fail(title);
        assert.ok((await site.play(scenario, interruption)).wasDisturbed, "it has fewer steps");
        await scenario.after?.();
      },
    });
  }
});
