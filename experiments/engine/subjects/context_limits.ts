/** Lists what a run may do in somebody's cluster: measure, wait, and run that person's commands. All else is refused. */
import { allStepsOf } from "../experiment_file/steps.ts";
import { controllerOf } from "../experiment_file/traffic.ts";
import type { Step, Traffic, Variant } from "../experiment_file/types.ts";

const harmlessSteps: readonly Step["kind"][] = ["run", "sleep", "settle", "wait"];
const harmlessTraffic: readonly Traffic["kind"][] = ["api", "lease", "workload"];

/** Returns a line for each part of the variants that the subject `context/NAME` does not take. */
export function contextProblems(variants: readonly Variant[]): string[] {
  const problems = variants.flatMap((variant) => [
    ...clusterProblems(variant, variants[0]),
    ...variant.traffic.filter(({ kind }) => !harmlessTraffic.includes(kind)).map(({ line, name }) =>
      `line ${line}: ${name}: an existing cluster takes only the traffic controlPlane, api, lease and workload`
    ),
    ...variant.traffic.filter((each) => controllerOf([each])).map(({ line }) =>
      `line ${line}: controller: an existing cluster does not take it, because it writes outside the run's namespace`
    ),
    ...allStepsOf(variant).filter(({ kind }) => !harmlessSteps.includes(kind)).map(({ line, text }) =>
      `line ${line}: ${text}: an existing cluster takes only the steps ${
        harmlessSteps.join(", ")
      }, so use a command of your own`
    ),
  ]);
  return [...new Set(problems)];
}

/** The rest of `cluster` describes what the other subjects create, so one file can serve all three. */
function clusterProblems({ cluster }: Variant, first: Variant | undefined): string[] {
  if (cluster === null) return [];
  const { line, objects, from, places, subject, request, kubernetesFlags } = cluster;
  const isVaried = JSON.stringify([request, kubernetesFlags]) !==
    JSON.stringify([first?.cluster?.request, first?.cluster?.kubernetesFlags]);
  return [
    ...objects.length > 0 || from !== undefined || places !== undefined
      ? ["a run writes only into its own namespace of an existing cluster, so it takes no manifests, from or place"]
      : [],
    ...subject === "cluster" ? [] : [`an existing cluster takes no subject.kind: ${subject}`],
    ...isVaried ? ["an existing cluster cannot be varied"] : [],
  ].map((why) => `line ${line}: cluster: ${why}`);
}
