import assert from "node:assert/strict";
import { ScratchHome, specText } from "../../testing.ts";
import { readKubernetesVersions } from "./read_machine.ts";

Deno.test("the `doctor` command skips a corrupt cluster.json when it lists the clusters' Kubernetes versions", async () => {
  using _home = new ScratchHome({
    "a/cluster.json": specText("a", { version: 4, kubernetesVersion: "1.34" }),
    "b/cluster.json": "{",
    "c/cluster.json": specText("c"),
  });
  assert.deepEqual(await readKubernetesVersions(), ["1.34", "1.36"]);
});
