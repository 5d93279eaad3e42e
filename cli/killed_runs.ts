/** Offers to remove what killed runs have left in the cluster of `--subject context/NAME`. */
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { usageError } from "../cluster/system/mod.ts";
import { contextOf, type SubjectChoice } from "../experiments/engine/subjects/choice.ts";
import { oneLine } from "../experiments/report/text.ts";
import { ok, printNote } from "./output.ts";

/** On a terminal it asks. Elsewhere it removes nothing without `--clean-up`. */
export async function offerCleanUp(subject: SubjectChoice | undefined, cleansUp = false): Promise<void> {
  const context = contextOf(subject);
  if (context === undefined) {
    if (cleansUp) throw usageError("--clean-up needs --subject context/NAME");
    return;
  }
  const { cleanUpKilledRuns } = await import("../experiments/engine/context/existing_cluster.ts");
  let left = "";
  const kept = await cleanUpKilledRuns(context, (runs) => {
    left = oneLine(
      `what a killed run has left in this cluster: the namespace ${
        runs.flatMap(({ namespaces }) => namespaces).join(", ")
      }, and any simulated Nodes`,
    );
    // The question goes to the standard output, which may be the report's.
    return cleansUp || Deno.stdin.isTerminal() && Deno.stdout.isTerminal() && confirm(`Remove ${left}?`);
  }, cliPlatform());
  if (kept.length > 0) printNote(`add --clean-up to remove ${left}`);
  else if (left !== "") ok(`removed ${left}`);
}
