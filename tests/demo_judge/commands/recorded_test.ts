/** After a change to the generator or to the cluster's answers, run `deno run -A tests/demo_judge/commands/record.ts`. */
import assert from "node:assert/strict";
import { unifiedDiff } from "../../../api/unified_diff.ts";
import { TestConsole } from "../../../experiments/demo/console/testing.ts";
import { refusal, resultIn } from "./comparable.ts";
import { transcriptFile, transcriptOf, transcriptSubject } from "./transcript.ts";

Deno.test("the console answers generated lines, and changes the objects, as the real kubectl did", async () => {
  const recorded = (await Deno.readTextFile(transcriptFile)).split(/^(?=\$ )/m);
  await using subject = await transcriptSubject();
  // The console would add annotations to the pods of a cluster that it cannot dial.
  using shell = new TestConsole({ ...subject, dial: () => Promise.reject(new Error("The pods are simulated.")) });
  const entries = await transcriptOf(subject, {
    writeFile: (name, text) => shell.files.set(name, text),
    run: (line) => subject.drive(() => resultIn(shell, line)),
  });
  const differences = entries.flatMap((entry, i) => {
    const real = recorded[i]?.split("\n") ?? [];
    const ours = entry.split("\n");
    const isRefusedMistake = refusal.test(entry) && real[1] === "exit 1" && ours[1] === real[1];
    return entry === recorded[i] || isRefusedMistake ? [] : `${ours[0]}\n${unifiedDiff(real, ours)}`;
  });
  assert.ok(differences.length === 0, differences.join("\n"));
  assert.equal(entries.length, recorded.length);
});
