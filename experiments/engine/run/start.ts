/** Waits for the workloads before the first step, and names at once those that cannot start. */
import { crashTestNeedText } from "../../../api/volume_binding.ts";
import { CliError, notReadyError } from "../../../cluster/system/portable.ts";
import { type MessageKind, messageKindsOf } from "../../model/message_kinds.ts";
import { hasUnfinishedRollout } from "../../objects/workloads.ts";
import { timerText } from "../analysis/causes.ts";
import type { ObjectName } from "../experiment_file/types.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import { obstaclesOf } from "../observers/obstacles.ts";
import type { StepRunner } from "../steps/steps.ts";
import type { Subject } from "../subjects/subject.ts";

/** An obstacle that two checks this far apart both find stays among simulated pods, unless rollouts hold it. */
const checkMs = 10_000;
const namedMax = 10;
const scarcities: readonly MessageKind[] = ["quota", "room"];

interface StartContext {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly steps: StepRunner;
  readonly onWaiting?: (what: string) => void;
}

/** @throws CliError that says what each workload lacks */
export async function awaitStart(
  workloads: readonly ObjectName[],
  timeoutMs: number,
  context: StartContext,
): Promise<void> {
  const { subject, view, steps, onWaiting } = context;
  let earlier: ReadonlyMap<string, string> = new Map();
  for (let waitedMs = checkMs;; waitedMs += checkMs) {
    try {
      return await steps.awaitReady(workloads, checkMs);
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      const isLast = waitedMs >= timeoutMs;
      // Any obstacle fails the start, so one for each workload is enough.
      const obstacles = new Map([...await obstaclesOf(workloads, context)].map(([name, [why = ""]]) => [name, why]));
      // Rollouts take turns in a tight quota or cluster, and a controller that was refused backs off for a while.
      const isRollingOut = subject.system === "virtual" &&
        workloads.some((each) => hasUnfinishedRollout(view.get(each) ?? {}));
      const mayPass = (why: string) => isRollingOut && messageKindsOf(why).some((kind) => scarcities.includes(kind));
      // With real containers, a Job or an operator may still create what is missing, unless the machine lacks it.
      const lasting = [...obstacles].filter(([name, why]) =>
        isLast || why.includes(crashTestNeedText) || subject.dial === null && earlier.get(name) === why && !mayPass(why)
      );
      earlier = obstacles;
      if (lasting.length > 0) {
        const sentences = lasting.slice(0, namedMax).map(([name, why]) => `${name} cannot start: ${why}`);
        const more = lasting.length > namedMax ? [`and ${lasting.length - namedMax} more`] : [];
        throw notReadyError([...sentences, ...more].join("; "));
      }
      if (isLast) {
        throw notReadyError(error.message.replace(`after ${timerText(checkMs)}`, `after ${timerText(timeoutMs)}`));
      }
      const [first] = obstacles;
      onWaiting?.(
        first?.join(": ") ?? error.message.replace(` is not ready after ${timerText(checkMs)}`, " to be ready"),
      );
    }
  }
}
