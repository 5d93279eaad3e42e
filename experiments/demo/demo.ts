/** Sets up the live `sauropod demo`: a temporary cluster in three zones, an application, steady traffic and a tour. */
import type { StoryView } from "../../addons/dashboard/mod.ts";
import { directoryState } from "../../cluster/directory/mod.ts";
import { chooseRuntime } from "../../cluster/host/runtime/mod.ts";
import type { AddOn, ClusterSpec } from "../../cluster/model/mod.ts";
import { poll } from "../../platform/async/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { StepRunner } from "../engine/steps/steps.ts";
import { liveSubject, temporaryCluster } from "../engine/subjects/live.ts";
import { type PlanOptions, readPlan } from "./read_plan.ts";
import { Story } from "./story.ts";
import type { StoryRecorder } from "./story_traffic.ts";
import { Tour } from "./tour.ts";

export interface DemoOptions extends PlanOptions {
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
  view(): Required<StoryView>;
}

/** @throws CliError for a bad file, before anything is created */
export async function startDemo(
  options: DemoOptions,
  { platform, recorder, enableAddOn, onNote, onStart }: DemoDeps,
): Promise<Demo> {
  const { runtime, obstacles } = options.simulated ? { runtime: "hollow", obstacles: [] } : await chooseRuntime("auto");
  const isSimulated = runtime !== "container";
  const plan = await readPlan(options, isSimulated ? "simulated pods" : "containers", onNote);
  onStart();
  if (isSimulated) onNote(["The pods are simulated, and so are their requests", ...obstacles.slice(0, 1)].join(". "));
  await using stack = new AsyncDisposableStack();
  const request = { ...plan.request, name: await freeName(platform) };
  const { spec } = stack.use(
    await temporaryCluster(request, { waitMs: options.waitMs, defersStandbys: true }, platform),
  );
  const subject = stack.use(liveSubject(spec, platform));
  const story = stack.use(new Story(subject, recorder));
  const { signal } = new AbortController();
  const { view, timeline } = story;
  const runner = new StepRunner({ subject, view, timeline, containers: plan.containers, signal });
  await Promise.all([story.start(), runner.apply(plan.objects)]);
  story.traffic.startProbe();
  for (const each of plan.traffic) stack.use(await story.traffic.send(each));
  const stop = stack.adopt(new AbortController(), (each) => each.abort());
  const ready = poll(
    platform,
    { timeoutMs: options.waitMs, intervalMs: 250, signal: stop.signal },
    async () =>
      // A fault that is injected by hand keeps components down, and the first step ends it.
      (view.faults.faults.length > 0 ||
        (await subject.cluster.states({ withLeases: false })).every(({ state }) => state === "ready")) &&
      story.traffic.hasBegun,
  ).catch(() => {});
  const tour = stack.use(
    new Tour(plan.steps, { subject, story, ready, enableAddOn: (name) => enableAddOn(spec, name) }),
  );
  stack.defer(() => story.close());
  const cleanUp = stack.move();
  return {
    spec,
    story,
    tour,
    view: () => ({ ...story.snapshot(), stage: story.stage(), isSimulated, tour: tour.view() }),
    [Symbol.asyncDispose]: () => cleanUp.disposeAsync(),
  };
}

async function freeName({ disk }: Platform): Promise<string> {
  for (let number = 1;; number++) {
    const name = number === 1 ? "demo" : `demo-${number}`;
    if (await directoryState(name, disk) === "absent") return name;
  }
}
