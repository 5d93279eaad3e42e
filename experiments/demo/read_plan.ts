/** Reads the application and the tour of a demo, for a live cluster or a simulated one. */
import { timersOf } from "../../cluster/model/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { programFile } from "../../platform/program/mod.ts";
import { experimentFormat } from "../engine/experiment_file/fields.ts";
import { defaultCluster, readExperiment } from "../engine/experiment_file/read.ts";
import type { Traffic } from "../engine/experiment_file/types.ts";
import { prepareCluster } from "../engine/plan/prepare.ts";
import { type ManifestOptions, readObjects, requireChartForValues } from "../input/mod.ts";
import { assumptionLines } from "../report/assumptions.ts";
import { applicationOf } from "../survey/mod.ts";
import { chooseServices, namedServices } from "./choose_services.ts";
import { adaptTourFile } from "./own_application.ts";
import type { DemoPlan, TourStep } from "./plan.ts";
import { readTour } from "./tour_files.ts";

export interface PlanOptions extends ManifestOptions {
  /** The manifests of the user's own application. */
  readonly file: readonly string[] | undefined;
  /** A directory of experiment files, or a single one. */
  readonly tour: string | undefined;
  /** The Services that get the demo's own requests. Without it, the demo chooses. */
  readonly service?: readonly string[] | undefined;
  readonly workers: number;
}

/** Containers and simulated pods run in real time on short timers, and virtual time has Kubernetes's own. */
export type DemoSystem = "containers" | "simulated pods" | "virtual time";

/** A step that loses nodes under the user's application lasts this much longer than the timers, for the new pods. */
const replacementMs = 20_000;

/** @param onNote gets each assumption about the files @throws CliError for a bad file */
export async function readPlan(
  options: PlanOptions,
  system: DemoSystem,
  onNote: (line: string) => void,
): Promise<DemoPlan> {
  const paths = options.file ?? [programFile("examples/demo/app.yaml")];
  await requireChartForValues(paths, options);
  const input = await readObjects(paths.map((path) => ({ path })), {}, options);
  const { services, workloads } = applicationOf(input.objects);
  if (workloads.length === 0) {
    throw usageError(`Cannot use ${paths.join(", ")}: it has no Deployment, StatefulSet or DaemonSet`);
  }
  const ownTour = options.tour === undefined ? undefined : await readTour(options.tour);
  const lesson = ownTour?.find((each) => each.lesson !== undefined);
  if (lesson !== undefined && system !== "virtual time") {
    throw usageError(`"${lesson.title.en}" is a lesson, which needs --virtual or --export`);
  }
  const tcp = services.filter(({ port }) => (port.protocol ?? "TCP") === "TCP");
  const shown = options.service !== undefined
    ? namedServices(tcp, options.service)
    : options.file === undefined
    ? namedServices(tcp, ["web"])
    : chooseServices(tcp, input.objects, ownTour ?? []);
  if (shown.length === 0) onNote("no Service of the file selects its pods, so there is no traffic");
  else if (options.file !== undefined && options.service === undefined) {
    onNote(`requests go to ${shown.map(({ name }) => name).join(" and ")}; --service chooses others`);
  }
  const fields = {
    ...experimentFormat,
    // A laptop that also runs a browser and a video call delays some requests by a second.
    traffic: shown.map(({ traffic }) => ({
      ...traffic,
      rate: "20rps",
      timeout: "2s",
      ...options.file === undefined && { path: "/" },
    })),
    steps: [{ sleep: "1s" }],
  };
  const [variant] = (await readExperiment(JSON.stringify(fields), "the demo")).variants;
  const isVirtual = system === "virtual time";
  const plain = {
    name: "demo",
    controlPlanes: 3,
    workers: options.workers,
    zones: 3,
    hollowNodes: 0,
    runtime: system === "containers" ? "container" : "hollow",
    timers: isVirtual ? "upstream" : "fast",
    port: undefined,
  } as const;
  const { node } = timersOf(plain.timers);
  const workload = (shown[0]?.workloads[0] ?? workloads[0])?.name ?? "";
  const allSteps = ownTour ??
    await builtInTourOf(options, workload, node.monitorGraceMs + node.podEvictionMs + replacementMs);
  const steps = allSteps.filter(({ title, addOns }) => {
    const isPossible = system !== "simulated pods" || !addOns.includes("metrics");
    if (!isPossible) onNote(`"${title.en}" is left out of the tour, because simulated pods use no CPU`);
    return isPossible;
  });
  const described = { ...await defaultCluster(), ...input, request: plain };
  const { request, objects, assumptions } = prepareCluster(described, { isVirtual });
  if (options.file !== undefined) assumptionLines(assumptions, { isListedElsewhere: false }).forEach(onNote);
  return {
    request,
    // A container finds only those Services in its environment that existed when it started.
    objects: objects.toSorted((a, b) => Number(b.object.kind === "Service") - Number(a.object.kind === "Service")),
    traffic: (variant?.traffic ?? []).map((each) => asTourSends(each, ownTour ?? [])),
    containers: variant?.containers ?? { startMs: 0, stopMs: 0 },
    steps,
  };
}

/** A Service gets only one traffic, so the demo's own must have the port, the path and the rate that a tour gives it. */
function asTourSends(own: Traffic, tour: readonly TourStep[]): Traffic {
  const isSame = (other: Traffic) =>
    own.kind === "service" && other.kind === "service" && other.namespace === own.namespace &&
    other.target === own.target;
  return tour.flatMap(({ traffic }) => traffic).find(isSame) ?? own;
}

async function builtInTourOf({ file }: PlanOptions, workload: string, outageMs: number): Promise<TourStep[]> {
  const builtInTour = programFile("examples/demo/tour");
  if (file === undefined) return readTour(builtInTour);
  const steps = await readTour(builtInTour, (document) => adaptTourFile(document, workload, outageMs));
  // The explanations are those of the built-in application.
  return steps.map((step) => ({ ...step, reason: undefined }));
}
