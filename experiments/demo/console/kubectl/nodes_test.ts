import assert from "node:assert/strict";
import { defaultCluster } from "../../../engine/experiment_file/read.ts";
import type { Subject } from "../../../engine/subjects/subject.ts";
import { virtualSubject } from "../../../engine/subjects/virtual.ts";
import { TestConsole } from "../testing.ts";

Deno.test("a taint is sent again after a conflict, at most five times, and not after another refusal", async () => {
  const { request } = await defaultCluster();
  await using subject = await virtualSubject({ ...request, workers: 1 }, [], 1, { isAbridged: true });
  const cases = [[403, "Forbidden", 1, [1, 1]], [409, "Conflict", 9, [1, 6]], [409, "Conflict", 1, [0, 2]]] as const;
  for (const [code, reason, refusals, expected] of cases) {
    let patches = 0;
    const transport: Subject["transport"] = async (path, init) =>
      init.method === "PATCH" && ++patches <= refusals
        ? Response.json({ kind: "Status", status: "Failure", code, reason, message: reason }, { status: code })
        : await subject.transport(path, init);
    using shell = new TestConsole({ ...subject, transport });
    const outcome = await subject.drive(() => shell.run("kubectl taint node worker-1 a:NoSchedule"));
    assert.deepEqual([outcome.code, patches], expected);
  }
});
