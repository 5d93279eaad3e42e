import assert from "node:assert/strict";
import { manifestText } from "../../tests/kit/objects.ts";
import { objectsOf } from "../model/remark.ts";
import { readForCluster } from "./release.ts";
import { app, clusterOf } from "./testing.ts";

Deno.test("plain manifests delete nothing, and get a remark only if their own pods do not fit", async () => {
  const dump = await clusterOf([app({ name: "old" }), app({ name: "pending", on: [""], cpu: 9 })]);
  const path = await Deno.makeTempFile({ suffix: ".yaml" });
  try {
    for (
      const [cpu, expected] of [[1, /^$/], [
        9,
        /^does not fit: pods-do-not-fit deployment\/web$/,
      ]] as const
    ) {
      await Deno.writeTextFile(path, manifestText(app({ cpu }).slice(0, 1)));
      const { remarks = [], deleted, read } = await readForCluster(dump, { add: [path] });
      assert.match(remarks.map((each) => `${each.verdict}: ${each.code} ${objectsOf(each)}`).join("\n"), expected);
      assert.deepEqual([deleted, read.assumptions], [[], []]);
    }
  } finally {
    await Deno.remove(path);
  }
});
