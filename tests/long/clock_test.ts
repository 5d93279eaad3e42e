import assert from "node:assert/strict";
import { skipIf } from "../../platform/deno/test_tools.ts";
import { succeeded, TestHome } from "../e2e/harness.ts";
import { faketimeEnv, noFaketime } from "./faketime.ts";

Deno.test(
  skipIf(noFaketime, "cluster: status reports a clock that was set back 200 days, and TLS connections still work"),
  async () => {
    await using test = await TestHome.make();
    const file = `${test.home}/clock`;
    await Deno.writeTextFile(file, "+200d\n");
    const env = { ...faketimeEnv, FAKETIME_TIMESTAMP_FILE: file };
    const small = ["--all-in-one", "--workers", "1", "--runtime", "hollow", "--addons", "none", "--wait", "3m"];
    succeeded(await test.cluster(["up", ...small], { env, timeoutMs: 240_000 }));

    await Deno.writeTextFile(`${file}.new`, "+0\n");
    await Deno.rename(`${file}.new`, file);
    await test.until("status reports the step", async () => {
      const { code, stdout } = await test.cluster(["status"]);
      return code === 3 && /The clock was set back by 200 days/.test(stdout);
    });
    await test.until("status is 0 again", async () => (await test.cluster(["status"])).code === 0);
    assert.match(await test.ok("get", "nodes"), /worker-1 +Ready/);
    assert.doesNotMatch(await test.clusterOk("logs", "supervisor"), /certificates renewed/);
  },
);
