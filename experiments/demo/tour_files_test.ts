import assert from "node:assert/strict";
import { confinedTest, ScratchHome } from "../../cluster/testing.ts";
import { experimentFormat } from "../engine/experiment_file/fields.ts";
import { readTour } from "./tour_files.ts";

const stepWith = (annotations: object) =>
  JSON.stringify({ ...experimentFormat, metadata: { annotations }, steps: [{ sleep: "1s" }] });

confinedTest("a tour's files are in numeric order, and a missing translation falls back to English", async () => {
  const english = { title: "a", text: "b", reason: "c" };
  using home = new ScratchHome({
    "1.yaml": stepWith(english),
    "2.yaml": stepWith({ ...english, "title.zh": "甲", "text.zh": "乙", "reason.zh": "丙" }),
    "10.yaml": stepWith({}),
  });
  assert.deepEqual((await readTour(home.path)).map(({ title, text, reason }) => [title.zh, text.zh, reason?.zh]), [
    ["a", "b", "c"],
    ["甲", "乙", "丙"],
    ["10", "", undefined],
  ]);
});

confinedTest("a tour has between 1 and 100 files", async () => {
  for (const count of [0, 100, 101]) {
    using home = new ScratchHome(Object.fromEntries(Array.from({ length: count }, (_, i) => [`${i}.yaml`, "{}"])));
    const reading = readTour(home.path, () => null);
    if (count === 100) assert.deepEqual(await reading, []);
    else await assert.rejects(reading, /A tour has 1 to 100 YAML files/);
  }
});
