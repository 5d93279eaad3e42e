import assert from "node:assert/strict";
import { readCluster } from "../cluster.ts";

Deno.test("an undecodable object of an optional kind is skipped, and leaves a gap only if it is a CRD", async () => {
  for (const [resource, hasGap] of [["clusterroles", false], ["custom-resource-definitions", true]] as const) {
    const file = await Deno.makeTempDir();
    try {
      await Deno.mkdir(`${file}/cluster-resources/pods`, { recursive: true });
      await Deno.writeTextFile(`${file}/cluster-resources/pods/default.json`, "[]");
      await Deno.writeTextFile(
        `${file}/cluster-resources/${resource}.json`,
        JSON.stringify([{ metadata: { name: "a", labels: 1 } }]),
      );
      const { gaps, assumptions } = await readCluster({ file }, { isForInstallation: true });
      assert.equal(gaps?.some((gap) => gap.resource === "customresourcedefinitions"), hasGap);
      assert.match(JSON.stringify(assumptions), /so it is skipped/);
    } finally {
      await Deno.remove(file, { recursive: true });
    }
  }
});
