import assert from "node:assert/strict";
import { containerdObstacle } from "../../kubelet/runtime/cri/testing.ts";
import { skipIf, testWith } from "../../platform/deno/test_tools.ts";
import { differencesOf, readAnswers, recordedPath } from "../kubelet/answers.ts";
import { runBatch } from "../kubelet/batch.ts";
import { imagePrograms } from "../kubelet/image.ts";

testWith(
  imagePrograms,
  skipIf(containerdObstacle(), "generated pods live, end and look as they did under Kubernetes's kubelet"),
  async () => {
    const recorded = await readAnswers(recordedPath);
    const seeds = Object.keys(recorded).map(Number);
    assert.ok(seeds.length > 0);
    assert.equal(differencesOf(seeds, recorded, await runBatch("sauropod", seeds)).join("\n"), "");
  },
);
