import assert from "node:assert/strict";
import { confinedTest, ScratchHome, specOf } from "../../testing.ts";
import { lostVolumesProblem } from "./volume_problems.ts";

confinedTest("up to five bound volumes without a directory are named, and the rest are counted", async () => {
  using home = new ScratchHome({ "a/volumes/present/file": "" });
  const directory = `${home.path}/a/volumes`;
  const volume = (name: string, phase = "Bound") => ({
    spec: { local: { path: `${directory}/${name}` }, claimRef: { namespace: "n", name } },
    status: { phase },
  });
  const causeOf = async (lost: readonly string[]) => {
    const volumes = [volume("present"), volume("unbound", "Available"), ...lost.map((name) => volume(name))];
    return (await lostVolumesProblem(specOf(), volumes))?.cause.split("missing: ")[1];
  };
  const five = [..."abcde"];
  const named = five.map((name) => `${directory}/${name} (claim n/${name})`).join(", ");
  assert.equal(await causeOf([]), undefined);
  assert.equal(await causeOf(five), named);
  assert.equal(await causeOf([...five, "f", "g"]), `${named}, and 2 more`);
});
