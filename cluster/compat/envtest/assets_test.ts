import assert from "node:assert/strict";
import { envtestModes } from "../../model/mod.ts";
import { confinedTest, ScratchHome } from "../../testing.ts";
import { writeAssets } from "./assets.ts";

confinedTest("the stand-ins overwrite no file or directory that another program has made", async () => {
  const own = "#!/bin/sh\n# Written by sauropod envtest.\n";
  for (const other of [{ kubectl: "real" }, { "kubectl/file": own }, { kubectl: own.padEnd(65_536) }]) {
    using home = new ScratchHome({ etcd: own, ...other });
    await assert.rejects(
      writeAssets(home.path, { mode: envtestModes[0], isSelfContained: false, kubectl: "" }),
      /kubectl exists and was not written/,
    );
    assert.deepEqual(home.files(), { etcd: own, ...other });
  }
});
