/** The one contender of a benchmark on another subject than Sauropod, and the flags that such a subject takes. */
import { kebabCase } from "../../base/values/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { contextOf, type SubjectChoice } from "../engine/subjects/choice.ts";
import type { Contender } from "./contenders.ts";

/** These choose or configure Sauropod's own scheduler and cluster. */
const ofSauropod = [
  ...["virtual", "against", "policy", "schedulerConfig", "schedulerCommand", "schedulerFile"],
  ...["allInOne", "kubernetesVersion"],
];

/** An existing cluster gets only generated pods, which run nothing, so a file's pods and objects never reach it. */
const ofContext = [
  ...["subject", "schedulerName", "pods", "requests", "rate", "rates", "slo", "arrivals"],
  ...["nodes", "nodeCounts", "repeat", "seed", "out", "accept"],
];
const ofSimulatedNodes = ["nodeShape", "zones", "lifetime"];

interface SubjectOptions {
  readonly subject?: SubjectChoice | undefined;
  readonly schedulerName?: string | readonly string[] | undefined;
  readonly nodes?: number | undefined;
  readonly nodeCounts?: readonly number[] | undefined;
}

export async function kubernetesContender(): Promise<Contender> {
  const { kubernetesPrograms } = await import("./live/kubernetes.ts");
  await (await import("../engine/kubernetes/programs.ts")).requirePrograms(kubernetesPrograms);
  return { name: "kubernetes", isKubernetes: true };
}

export function asksForNodes({ nodes, nodeCounts }: SubjectOptions): boolean {
  return (nodes ?? nodeCounts) !== undefined;
}

/** @param virtualFlag the flag that implies `--virtual`, if one does @throws CliError for a flag that the subject does not take */
export async function subjectContender(options: SubjectOptions, virtualFlag: string | undefined): Promise<Contender> {
  const { subject = "" } = options;
  const context = contextOf(options.subject);
  const taken = [...ofContext, ...asksForNodes(options) ? ofSimulatedNodes : []];
  const given = Object.entries(options).filter(([, value]) => value !== false && [value ?? []].flat().length > 0);
  const [stray] =
    given.find(([name]) =>
      context === undefined ? [...ofSauropod, "schedulerName"].includes(name) : !taken.includes(name)
    ) ?? [];
  if (virtualFlag !== undefined || stray !== undefined) {
    const what = virtualFlag ??
      (stray === "input" ? "file, since its pods would really run" : `--${kebabCase(stray ?? "")}`);
    throw usageError(
      `--subject ${subject} takes no ${what}${ofSimulatedNodes.includes(stray ?? "") ? " without --nodes" : ""}`,
    );
  }
  if (context === undefined) return await kubernetesContender();
  const [schedulerName, second] = [options.schedulerName ?? []].flat();
  if (second !== undefined) throw usageError(`--subject ${subject} takes one --scheduler-name`);
  return { name: subject, isKubernetes: true, context, schedulerName };
}
