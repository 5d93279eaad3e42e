/** Reads the application that a survey judges, and the cluster that it needs. */
import type { Service } from "../../api/gen/types.ts";
import { must } from "../../base/assert.ts";
import { experimentFormat } from "../engine/file/fields.ts";
import { readExperiment } from "../engine/file/read.ts";
import type { ClusterDescription } from "../engine/file/types.ts";
import { dumpText, readObjects, standardInput } from "../engine/input/mod.ts";
import { assumption, isBuiltIn, ofKind } from "../engine/input/objects.ts";
import { prepareCluster } from "../engine/plan/prepare.ts";
import { groupsOf } from "../engine/plan/runs.ts";
import { requireSound } from "../engine/pipeline.ts";
import { applicationOf, hasRollout } from "./losses.ts";

export interface SurveyInput {
  /** The cluster with the completed manifests. */
  readonly cluster: ClusterDescription;
  /** The kinds of objects that need an operator or a running pod. */
  readonly skippedKinds: readonly string[];
  /** The manifests of standard input without their passwords, or null if it was not read. */
  readonly piped: string | null;
}

/** @param fields the `cluster` of an experiment, without manifests @throws CliError */
export async function readSurveyInput(paths: readonly string[], fields: object): Promise<SurveyInput> {
  const file = JSON.stringify({ ...experimentFormat, cluster: fields, steps: [{ sleep: "1s" }] });
  const experiment = await readExperiment(file, "the survey");
  await requireSound(experiment, groupsOf(experiment, ["virtual"]));
  const plain = must(experiment.variants[0]?.cluster, "the file has a cluster");
  const input = await readObjects([...new Set(paths)].map((path) => ({ path })));
  const cluster = prepareCluster({ ...plain, ...input }, { isVirtual: true });
  const objects = cluster.objects.map(({ object }) => object);
  const assumptions = [...cluster.assumptions];
  for (const service of ofKind<Service>(objects, "Service")) {
    if (!service.spec?.publishNotReadyAddresses || service.spec.clusterIP !== "None") continue;
    // Such a Service lets peers find each other. One with a cluster IP keeps the field, since its clients cannot choose.
    service.spec.publishNotReadyAddresses = false;
    assumptions.push(
      assumption(
        service,
        "spec.publishNotReadyAddresses",
        "The clients of this headless Service are taken to choose a ready pod, although it lists all.",
      ),
    );
  }
  for (const { object } of applicationOf(cluster.objects).workloads.filter((each) => !hasRollout(each))) {
    const assumed = "No rollout of it is tried, because it is paused, has a partition or is updated OnDelete.";
    assumptions.push(assumption(object, "", assumed));
  }
  const appliedKinds = new Set(objects.map(({ kind }) => kind));
  const skipped = input.objects.filter(({ object }) => !isBuiltIn(object) || !appliedKinds.has(object.kind));
  const piped = input.objects.filter((each) => each.file === standardInput.name).map(({ object }) => object);
  return {
    cluster: { ...cluster, assumptions },
    skippedKinds: [...new Set(skipped.map(({ object }) => object.kind ?? ""))],
    piped: paths.includes(standardInput.path) ? dumpText(piped) : null,
  };
}
