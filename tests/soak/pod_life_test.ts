import { ok } from "node:assert/strict";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { numberVariable } from "../kit/seeds.ts";
import { generateStory } from "../sim/pod_life/generate.ts";
import { judge } from "../sim/pod_life/judge.ts";
import { playWithRealContainers } from "../sim/pod_life/real.ts";

const pods = numberVariable("POD_LIFE_PODS", 50);
/** This is less than half of the shortest period of a probe. */
const slackMs = 1_000;

asRootInOwnNetwork(import.meta.url, () => {
  testWith(
    ["busybox"],
    `the lives of ${pods} pods with real containers are those that the model predicts`,
    async () => {
      const stories = Array.from({ length: pods }, (_, i) => generateStory(i + 1, true));
      const records = await playWithRealContainers(stories);
      const differences = stories.flatMap((story, i) => {
        const difference = judge(story, records[i] ?? [], slackMs);
        const record = records[i]?.filter(({ type }) => type !== "status").map((entry) =>
          Object.values(entry).join(" ")
        );
        return difference === null ? [] : [`seed ${i + 1}: ${difference}\n${record?.join("; ")}`];
      });
      ok(differences.length === 0, differences.join("\n"));
    },
  );
});
