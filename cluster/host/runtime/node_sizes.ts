import { type ClusterSpec, optionsOfWorker, runtimeOf, workersOf } from "../../model/mod.ts";

/**
 * Returns a warning for each limit of the workers that nothing enforces.
 * @param cgroupProblems what the host's cgroups lack, one sentence each
 */
export function unenforcedLimitWarnings(spec: ClusterSpec, cgroupProblems: readonly string[]): string[] {
  const workers = workersOf(spec).map(({ number }) => optionsOfWorker(spec, number));
  const { managesContainers, images } = runtimeOf(spec);
  // A problem whose text names no cgroup controller applies to all controllers.
  const lacks = (controller: string) =>
    cgroupProblems.some((line) => (/controller (\w+)/.exec(line)?.[1] ?? controller) === controller);
  const sizes = [["CPUs are", "cpu", "cpuMillis"], ["memory is", "memory", "memoryBytes"]] as const;
  const warnings = sizes.flatMap(([subject, controller, field]) => {
    if (workers.every((each) => each[field] === undefined) || (managesContainers && !lacks(controller))) return [];
    const why = managesContainers ? `that needs the cgroup controller ${controller}` : "that needs --runtime container";
    return `The nodes' ${subject} advertised to the scheduler, but not enforced: ${why}`;
  });
  const isRestricted = workers.some((each) => each.seccompDefault === true || each.podPidsLimit !== undefined);
  if (isRestricted && images === "built-in") {
    warnings.push("seccompDefault and podPidsLimit are not enforced: pods are plain processes");
  }
  return warnings;
}
