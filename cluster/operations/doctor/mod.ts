/** The checks of `doctor`, and its fixes. */
export { clusterChecks } from "./cluster_checks.ts";
export { type NamedFinding, runChecks } from "./finding.ts";
export { type Fix, type FixOptions, planFixes } from "./fixes.ts";
export { type HostProblem, hostProblems, processProblem, unfinishedProblems } from "./host_problems.ts";
export { machineChecks } from "./machine_checks.ts";
export { readClusterFacts } from "./read_clusters.ts";
export { readMachineFacts } from "./read_machine.ts";
