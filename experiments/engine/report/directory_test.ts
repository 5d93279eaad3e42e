import { deepStrictEqual as equal } from "node:assert/strict";
import { ScratchHome } from "../../../cluster/testing.ts";
import { recordingOf } from "../analysis/testing.ts";
import { appendEvidence, beginDirectory } from "./directory.ts";

const lostHead = "run,traffic,id,acknowledged_ms,server";

Deno.test("lost.csv has each lost write at its acknowledgement, and the next experiment empties it", async () => {
  using out = new ScratchHome({});
  const rows = () => out.files()["lost.csv"]?.trim().split(/\r?\n/);
  const recording = recordingOf(0);
  await beginDirectory(out.path);
  await appendEvidence(out.path, 1, recording);
  equal(rows(), undefined);
  await beginDirectory(out.path, { hasClients: true });
  const lostWrites = [{ lostId: "7", dueMs: 100, latencyMs: 20, pod: "db-0", error: "" }];
  await appendEvidence(out.path, 1, {
    ...recording,
    traffic: recording.traffic.map((each) => ({ ...each, lostWrites })),
  });
  equal(rows(), [lostHead, "1,a,7,120,db-0"]);
  await beginDirectory(out.path);
  equal(rows(), [lostHead]);
});

Deno.test("a log's file begins with the number of dropped lines, if there are any", async () => {
  for (const [dropped, head] of [[0, ""], [2, "2 earlier lines were not kept\n"]] as const) {
    using out = new ScratchHome({});
    await appendEvidence(out.path, 1, {
      ...recordingOf(0),
      logs: [{ kind: "pod", source: "db", dropped, lines: [{ atMs: 1_500, text: "hello" }] }],
    });
    equal(Object.values(out.files()), [`${head}   1.500 hello\n`]);
  }
});
