/**
 * Generated workloads and commands go to the page's cluster and to real containers. DEMO_SEEDS lists the seeds, such as
 * `1-200,305`, and GOLDEN=rewrite records the containers' answers for tests/long/sim/demo/recorded_workloads_test.ts.
 */
import assert from "node:assert/strict";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import type { Answers } from "../demo_judge/workloads/answers.ts";
import { playLive, startLiveCluster } from "../demo_judge/workloads/live.ts";
import { differencesOf, type PageRound, playOnPage, refused } from "../demo_judge/workloads/page.ts";
import { generateSequence } from "../demo_judge/workloads/sequence.ts";
import { TestHome } from "../e2e/harness.ts";
import { seedsOfList } from "../kit/seeds.ts";

const seeds = seedsOfList(Deno.env.get("DEMO_SEEDS") ?? "1-24");
const sequencesAtOnce = 24;

asRootInOwnNetwork(import.meta.url, () => {
  testWith(
    ["busybox", "nginx", "redis-server", "curl"],
    "the page answers as real containers do, or warns",
    async () => {
      const sequences = seeds.map(generateSequence);
      const pages: PageRound[][] = [];
      while (pages.length < sequences.length) {
        pages.push(...await playOnPage(sequences.slice(pages.length, pages.length + sequencesAtOnce)));
      }
      await using home = await TestHome.make();
      await startLiveCluster(home);
      const recorded: Record<number, Answers[]> = {};
      const wrong: string[] = [];
      const waiting = sequences.entries();
      await Promise.all(Array.from({ length: sequencesAtOnce }, async () => {
        for (const [index, sequence] of waiting) {
          const { seed, rounds } = sequence;
          const page = pages[index] ?? [];
          const live = recorded[seed] = await playLive(home, sequence, page);
          const differences = page.flatMap((own, i) =>
            live[i] ? differencesOf(own, live[i], rounds[i]?.questions ?? []) : []
          );
          if (page.at(-1)?.warning !== undefined) console.log(`seed ${seed} warns: ${page.at(-1)?.warning}`);
          if (differences.length === 0) continue;
          const changes = rounds.slice(0, live.length).map(({ change }) => change);
          wrong.push([`seed ${seed} differs:`, ...changes, ...differences].join("\n"));
        }
      }));
      const warned = pages.filter((rounds) => rounds.at(-1)?.warning !== undefined).length;
      const asked = pages.flat().flatMap(({ warning, questions }) => warning === undefined ? questions : []);
      const refusals = asked.filter((each) => each === refused).length;
      const successes = asked.filter((each) => each.startsWith("0 ")).length;
      const counts = `${seeds.length} sequences: ${wrong.length} differ, and ${warned} end at a warning\n` +
        `${asked.length} questions: ${successes} succeed, and the page refuses ${refusals}`;
      console.log(counts);
      assert.ok(wrong.length === 0, [...wrong, counts].join("\n"));
      assert.ok(warned < seeds.length / 4, `the page warns of many workloads\n${counts}`);
      assert.ok(successes >= asked.length / 8, `few questions succeed\n${counts}`);
      assert.ok(refusals < asked.length / 10, `the page refuses many questions\n${counts}`);
      if (Deno.env.get("GOLDEN") === "rewrite") {
        const path = new URL("../demo_judge/workloads/testdata/answers.json", import.meta.url);
        await Deno.writeTextFile(path, `${JSON.stringify(recorded, null, 1)}\n`);
      }
    },
  );
});
