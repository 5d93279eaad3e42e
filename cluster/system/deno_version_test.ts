import assert from "node:assert/strict";
import { oldDenoRefusal, oldestDeno, pinnedDeno } from "./deno_version.ts";

Deno.test("oldDenoRefusal() refuses older versions with a command that works, and compares versions as numbers", () => {
  assert.equal(
    oldDenoRefusal("2.5.7", ["cluster", "up", "--name", "a b"]),
    `Sauropod needs Deno ${oldestDeno} or later and this is 2.5.7, so run this instead: ` +
      `npx -y deno@${pinnedDeno} task cluster up --name 'a b'`,
  );
  assert.notEqual(oldDenoRefusal("2.8.30", []), null);
  for (const version of [oldestDeno, pinnedDeno, "2.9.10", "2.10.0", "3.0.0-rc.1", "2.11.0+abc1234"]) {
    assert.equal(oldDenoRefusal(version, []), null, version);
  }
});
