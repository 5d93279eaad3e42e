/** Sets up `sauropod demo`: a temporary cluster in three zones, an application, steady traffic and a tour. */
import type { StoryView } from "../../addons/dashboard/mod.ts";
import { directoryState } from "../../cluster/directory/mod.ts";
import { chooseRuntime } from "../../cluster/host/runtime/mod.ts";
import type { AddOn, ClusterSpec, ManifestObject } from "../../cluster/model/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { poll } from "../../platform/async/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { programFile } from "../../platform/program/mod.ts";
import { StepRunner } from "../engine/driver/steps.ts";
import { experimentFormat } from "../engine/file/fields.ts";
import { defaultCluster, readExperiment } from "../engine/file/read.ts";
import { prepareCluster } from "../engine/plan/prepare.ts";
import { readObjects } from "../engine/input/mod.ts";
import { assumptionLines } from "../engine/report/assumptions.ts";
import { liveSubject, temporaryCluster } from "../engine/subjects/live.ts";
import { applicationOf } from "../survey/application.ts";
import { adaptTourFile } from "./own_application.ts";
import { Story } from "./story.ts";
import type { StoryRecorder } from "./story_traffic.ts";
import { Tour } from "./tour.ts";
import { readTour, type TourStep } from "./tour_files.ts";

export interface DemoOptions {
  /** The manifests of the user's own application. */
  readonly file: readonly string[] | undefined;
  /** A directory of experiment files, or a single one. */
  readonly tour: string | undefined;
  readonly workers: number;
  readonly simulated: boolean;
  readonly waitMs: number;
}

export interface DemoDeps {
  readonly platform: Platform;
  readonly recorder: StoryRecorder | undefined;
  readonly enableAddOn: (spec: ClusterSpec, name: AddOn) => Promise<void>;
  readonly onNote: (line: string) => void;
  /** Called when the files were accepted. */
  readonly onStart: () => void;
}

export interface Demo extends AsyncDisposable {
  readonly spec: ClusterSpec;
  readonly story: Story;
  readonly tour: Tour;
  view(): StoryView;
}

/** More Services than this would not fit on the page. */
const maxServices = 2;

/** @throws CliError for a bad file, before anything is created */
export async function startDemo(
  options: DemoOptions,
  { platform, recorder, enableAddOn, onNote, onStart }: DemoDeps,
): Promise<Demo> {
  const paths = options.file ?? [programFile("examples/demo/app.yaml")];
  const input = await readObjects(paths.map((path) => ({ path })));
  const { services, workloads } = applicationOf(input.objects);
  if (workloads.length === 0) {
    throw usageError(`Cannot use ${paths.join(", ")}: it has no Deployment, StatefulSet or DaemonSet`);
  }
  const shown = options.file === undefined
    ? services.filter(({ name }) => name === "service/web")
    : services.filter(({ port }) => (port.protocol ?? "TCP") === "TCP").slice(0, maxServices);
  if (shown.length === 0) onNote("no Service of the file selects its pods, so there is no traffic");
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
  const { traffic, containers } = (await readExperiment(JSON.stringify(fields), "the demo")).variants[0] ?? {};
  const allSteps = await tourOf(options, (shown[0]?.workloads[0] ?? workloads[0])?.name ?? "");

  onStart();
  const { runtime, obstacles } = options.simulated ? { runtime: "hollow", obstacles: [] } : await chooseRuntime("auto");
  const isSimulated = runtime !== "container";
  if (isSimulated) onNote(["The pods are simulated, and so are their requests", ...obstacles.slice(0, 1)].join(". "));
  const steps = allSteps.filter(({ title, variant }) => {
    const isPossible = !isSimulated || !variant.cluster?.request.addons?.includes("metrics");
    if (!isPossible) onNote(`"${title.en}" is left out of the tour, because simulated pods use no CPU`);
    return isPossible;
  });
  await using stack = new AsyncDisposableStack();
  const plain = {
    name: await freeName(platform),
    controlPlanes: 3,
    workers: options.workers,
    zones: 3,
    hollowNodes: 0,
    runtime: isSimulated ? "hollow" : "container",
    timers: "fast",
    port: undefined,
  } as const;
  const described = { ...await defaultCluster(), ...input, request: plain };
  const { request, objects, assumptions } = prepareCluster(described, { isVirtual: false });
  if (options.file !== undefined) assumptionLines(assumptions, { isListedElsewhere: false }).forEach(onNote);
  const { spec } = stack.use(
    await temporaryCluster(request, { waitMs: options.waitMs, defersStandbys: true }, platform),
  );
  const subject = stack.use(liveSubject(spec, platform));
  const story = stack.use(new Story(subject, recorder));
  const { signal } = new AbortController();
  const times = containers ?? { startMs: 0, stopMs: 0 };
  const runner = new StepRunner({ subject, view: story.view, timeline: story.timeline, containers: times, signal });
  await Promise.all([story.start(), runner.apply(servicesFirst(objects))]);
  for (const each of traffic ?? []) stack.use(await story.send(each));
  const stop = stack.adopt(new AbortController(), (each) => each.abort());
  const ready = poll(
    platform,
    { timeoutMs: options.waitMs, intervalMs: 250, signal: stop.signal },
    async () =>
      (await subject.cluster.states({ withLeases: false })).every(({ state }) => state === "ready") &&
      story.snapshot().traffic.length >= Math.min(1, shown.length),
  ).catch(() => {});
  const tour = stack.use(new Tour(steps, { subject, story, ready, enableAddOn: (name) => enableAddOn(spec, name) }));
  stack.defer(() => story.close());
  const cleanUp = stack.move();
  return {
    spec,
    story,
    tour,
    view: () => ({ ...story.snapshot(), isSimulated, tour: tour.view() }),
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}

/** A container finds only those Services in its environment that existed when it started. */
function servicesFirst(objects: readonly ManifestObject[]): ManifestObject[] {
  return objects.toSorted((a, b) => Number(b.object.kind === "Service") - Number(a.object.kind === "Service"));
}

function tourOf({ file, tour }: DemoOptions, workload: string): Promise<TourStep[]> {
  if (tour !== undefined) return readTour(tour);
  const builtInTour = programFile("examples/demo/tour");
  if (file === undefined) return readTour(builtInTour);
  return readTour(builtInTour, (document) => adaptTourFile(document, workload));
}

async function freeName({ disk }: Platform): Promise<string> {
  for (let number = 1;; number++) {
    const name = number === 1 ? "demo" : `demo-${number}`;
    if (await directoryState(name, disk) === "absent") return name;
  }
}
