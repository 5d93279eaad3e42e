import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { cliPlatform } from "../../../cluster/host/access/mod.ts";
import { testWith } from "../../../platform/deno/test_tools.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import { startOwnScheduler } from "./own_scheduler.ts";

testWith(["setsid"], "a command's CPU time includes processes outside its group, which end with it", async () => {
  const busy = "setsid sh -c 'echo $$; i=0; while [ $i -lt 9000000 ]; do i=$((i+1)); done; sleep 600'";
  for (const script of [`(${busy} &); sleep 600`, `${busy} 9<&- & sleep 600`]) {
    let program = "";
    {
      await using command = startOwnScheduler({ name: "", script, variables: {} }, cliPlatform());
      await until(() => command.cpuSeconds() > 0.1 && command.logs().get("") !== "", {
        description: script,
        intervalMs: 100,
      });
      program = `/proc/${command.logs().get("")?.trim()}/exe`;
      assert.ok(existsSync(program));
    }
    await until(() => !existsSync(program), { description: "the process is gone" });
  }
});
