/** Refuses the user's commands and client pods where nothing could run them. */
import { type ClusterSpec, runtimeOf } from "../../../cluster/model/mod.ts";
import { usageError } from "../../../cluster/system/portable.ts";
import { foundTarget } from "../experiment_file/references.ts";
import { controllerOf } from "../experiment_file/traffic.ts";
import type { Step, Traffic, UserCommand, Variant } from "../experiment_file/types.ts";
import type { System } from "../recording/rows.ts";

/** Whether a pod in the cluster sends the traffic. */
export function isSentByPod(traffic: Traffic): boolean {
  return traffic.kind === "pod" || "from" in traffic && traffic.from !== undefined;
}

function requireLive(what: string, system: System): void {
  if (system === "virtual") throw usageError(`${what} needs a live cluster`, { hint: "leave out --virtual" });
}

function requireContainers(what: string, spec: ClusterSpec, system: System): void {
  requireLive(what, system);
  if (runtimeOf(spec).images === "none" || spec.workers === 0) {
    throw usageError(`${what} needs nodes that run containers, and this cluster's are simulated`);
  }
}

/** @throws CliError */
export function checkCommand({ kind }: UserCommand, spec: ClusterSpec, system: System): void {
  if (kind === "run") requireLive("run", system);
  else requireContainers("exec", spec, system);
}

/** @throws CliError */
export function checkSender(traffic: Traffic, spec: ClusterSpec, system: System): void {
  if (traffic.kind === "pod") return requireContainers("a client pod", spec, system);
  if (controllerOf([traffic])) return requireLive("the traffic controller", system);
  if (!isSentByPod(traffic)) return;
  requireContainers("from", spec, system);
  if (runtimeOf(spec).images !== "any") {
    throw usageError("from needs isolated containers, since plain processes do not use the cluster's DNS");
  }
}

/** Returns the words of a step that may name targets. */
export function wordsOf(step: Step): readonly string[] {
  if (step.kind === "fault") return step.request.targets;
  return "target" in step && step.target ? [step.target] : "object" in step ? [step.object.name] : [];
}

/** Checks each `found/NAME` among the words. @returns whether there is one @throws CliError */
export function checkFoundTargets(
  words: readonly string[],
  { finders }: Variant,
  spec: ClusterSpec,
  system: System,
): boolean {
  const names = [...words.join(",").matchAll(foundTarget)].map(([, name = ""]) => name);
  for (const name of names) {
    const command = finders?.get(name);
    if (command === undefined) {
      throw usageError(`targets has no ${name}`, { hint: `add targets: { ${name}: { run: [...] } }` });
    }
    checkCommand(command, spec, system);
  }
  return names.length > 0;
}

/** Returns the first thing in a file that may run the user's own code, or undefined if it has none. */
export function firstProgramOf({ setup, steps, traffic, finders }: Variant): string | undefined {
  if (setup !== undefined) return "the field setup";
  const step = steps.find(({ kind }) => kind === "run" || kind === "exec");
  const client = traffic.find(isSentByPod);
  if (step !== undefined) return `the step ${step.kind} in line ${step.line}`;
  if (client !== undefined) return `traffic with ${client.kind === "pod" ? "pod" : "from"} in line ${client.line}`;
  if (controllerOf(traffic)) return "the traffic controller";
  return finders === undefined ? undefined : "the field targets";
}
