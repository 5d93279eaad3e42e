import { defineVerb } from "../../cli/verb.ts";
import { exitCode } from "../../cluster/system/errors.ts";
import type { JobsCost } from "../jobs/run.ts";
import { describeMachine } from "../machine.ts";
import { count, emitResult, log, outputFlags, profileFlag, subsetParser } from "./emit.ts";

const systems = ["sauropod", "kubernetes", "hollow-nodes"] as const;
const parseSystems = subsetParser(systems);

export const jobs = defineVerb({
  name: "jobs",
  summary: "the cluster's CPU time for the pods of Jobs, from submission to success, beside Kubernetes",
  flags: {
    jobs: { value: "<n>", help: "of 20 pods each", parse: count(1, 5_000), default: 500 },
    nodes: { value: "<n>", help: "simulated nodes", parse: count(1, 1_000), default: 100 },
    only: { value: "<systems>", help: `some of ${systems.join(",")}`, parse: parseSystems },
    profile: profileFlag,
    ...outputFlags,
  },
  async run(given) {
    const { costOnKubernetes, costOnSauropod } = await import("../jobs/run.ts");
    const { requireKubernetes } = await import("../scheduling/clusters.ts");
    const chosen = given.only ?? systems;
    if (chosen.includes("kubernetes")) await requireKubernetes("kube-controller-manager");
    const machine = await describeMachine();
    const costs: Record<string, JobsCost> = {};
    for (const system of chosen) {
      costs[system] = system === "kubernetes"
        ? await costOnKubernetes({ ...given, log })
        : await costOnSauropod({ ...given, log }, system === "hollow-nodes");
    }
    const text = () =>
      [
        ...Object.entries(costs).map(([system, cost]) => `${system}: ${costText(cost)}`),
        `load average before: ${machine.loadAverage.join(" ")}, commit ${machine.commit}`,
      ].join("\n");
    const result = { benchmark: "jobs", machine, costs };
    await emitResult(given, result, text);
    return exitCode.ok;
  },
});

function costText({ pods, seconds, cpu }: JobsCost): string {
  const total = Object.values(cpu).reduce((sum, each) => sum + each, 0);
  const parts = Object.entries(cpu).map(([name, each]) => `${name} ${each.toFixed(1)}`);
  return `${pods} pods in ${seconds.toFixed(1)} s, with ${total.toFixed(1)} CPU seconds (${parts.join(", ")})`;
}
