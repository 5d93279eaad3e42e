import assert from "node:assert/strict";
import { directiveNames } from "../../containers/build/dockerfile/statements.ts";
import { mountOptions } from "../../containers/build/dockerfile/mounts.ts";
import { instructionFlags } from "../../containers/build/dockerfile/parse.ts";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { judge, keyOf, readAnswers, recordedPath } from "../dockerfiles/answers.ts";
import { crashOf, openWorkspace, runCase } from "../dockerfiles/builder.ts";
import { generateCase } from "../dockerfiles/generate.ts";
import { openSauropod } from "../dockerfiles/sauropod.ts";
import { probes } from "../dockerfiles/settings.ts";

asRootInOwnNetwork(import.meta.url, () => {
  testWith(["busybox"], "generated Dockerfiles give the images that they gave under BuildKit", async () => {
    const recorded = await readAnswers(recordedPath);
    const seeds = new Set(Object.keys(recorded).map((key) => parseInt(key)));
    assert.ok(seeds.size > 0);
    await using workspace = await openWorkspace();
    await using builder = await openSauropod(workspace);
    for (const seed of seeds) {
      const generated = generateCase(seed);
      const { differences } = await judge(generated, await runCase(workspace, builder, generated), (asked) => {
        return Promise.resolve(
          recorded[keyOf(seed, asked)] ?? assert.fail(`seed ${seed} has changed: record it again`),
        );
      });
      assert.equal(differences.join("\n"), "", `seed ${seed}`);
    }
  });

  testWith(
    ["busybox"],
    "each flag, mount option and directive of a Dockerfile has an effect, or says it has none",
    async () => {
      const settings = [
        ...Object.entries(instructionFlags).flatMap(([keyword, flags = []]) =>
          flags.map((flag) => `${keyword} --${flag}`)
        ),
        ...Object.entries(mountOptions).flatMap(([type, { used, ignored }]) =>
          [...used, ...ignored].map((name) => `${type} ${name}`)
        ),
        ...directiveNames.map((name) => `# ${name}`),
      ];
      assert.deepEqual(Object.keys(probes).sort(), settings.sort(), "each setting needs a probe");
      await using workspace = await openWorkspace();
      const events: string[] = [];
      await using builder = await openSauropod(workspace, { onEvent: (event) => events.push(event) });
      const builds = [{ args: {}, ignore: "", target: "", edit: "none", noCache: true }] as const;
      const outcomes = new Map<string, Promise<readonly string[] | string>>();
      const outcomeOf = (dockerfile: string) =>
        outcomes.getOrInsertComputed(dockerfile, async () => {
          events.length = 0;
          const [outcome = ""] = await runCase(workspace, builder, { dockerfile, builds });
          assert.equal(crashOf(outcome), undefined, dockerfile);
          return typeof outcome === "string" ? outcome : [...outcome, ...events];
        });
      for (const [name, { without, with: changed, says }] of Object.entries(probes)) {
        const before = await outcomeOf(without);
        assert.notEqual(typeof before, "string", `${name}: ${before}`);
        const after = await outcomeOf(changed);
        if (says !== undefined) assert.match(String(after), says, name);
        else assert.ok(typeof after !== "string" && after.join() !== String(before), `${name} has no effect: ${after}`);
      }
    },
  );
});
