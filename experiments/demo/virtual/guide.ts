/** Plays a script's step of the tour, or its lesson, and adds to the story what only a modelled cluster can show. */
import type { Script, TerminalEntry } from "../../../addons/dashboard/demo_types.ts";
import type { PodDetails } from "../../../addons/dashboard/lesson_types.ts";
import type { StoryView, TourView } from "../../../addons/dashboard/types.ts";
import type { CoreV1Event } from "../../../api/gen/types.ts";
import { events } from "../../../api/resources.ts";
import { createInformer, type Informer } from "../../../client/mod.ts";
import { CliError } from "../../../cluster/system/portable.ts";
import { StepRunner } from "../../engine/steps/steps.ts";
import type { Subject } from "../../engine/subjects/subject.ts";
import { idlePace } from "../api_probe.ts";
import type { Model } from "../images/types.ts";
import { type CheckDeps, checkOfWait } from "../lessons/checks.ts";
import { LessonRunner } from "../lessons/runner.ts";
import { hasApplication, pictureOf, type SitePlan, stepOf, stepsOf, type TourStep } from "../plan.ts";
import type { Story } from "../story.ts";
import { Tour } from "../tour.ts";
import { OwnServices } from "./own_services.ts";
import { podDetailsOf } from "./pod_details.ts";

interface GuideDeps {
  readonly subject: Subject;
  readonly story: Story;
  readonly model: Model;
  terminal(): readonly TerminalEntry[];
}

/** An application that is not ready by then is shown as it is. That of a lesson may be broken on purpose. */
const startTimeoutMs = { tour: 90_000, lesson: 15_000 };
/** Each step has a new cluster, which a viewer should see at work before something happens to it. */
const leadInMs = 2_000;

export class Guide {
  readonly lesson: LessonRunner | undefined;
  readonly #deps: GuideDeps & CheckDeps;
  readonly #application: Pick<SitePlan, "objects" | "traffic" | "containers">;
  readonly #index: number;
  readonly #step: TourStep | undefined;
  readonly #tour: Tour;
  readonly #services: OwnServices;
  readonly #events: Informer<CoreV1Event>;

  constructor(plan: SitePlan, script: Script, given: GuideDeps) {
    const { subject, story } = given;
    const deps = this.#deps = { ...given, view: story.view };
    const { lesson, objects = [] } = (this.#step = stepOf(plan, script)) ?? {};
    this.#index = script.step;
    this.#application = hasApplication(plan, script) ? plan : { ...plan, objects: [], traffic: [] };
    this.lesson = lesson && new LessonRunner(lesson, { ...deps, narrator: story.narrator });
    this.#tour = new Tour(stepsOf(plan, script), {
      subject,
      story,
      ready: Promise.resolve(),
      leadInMs,
      checkOf: (check) => checkOfWait(check, deps),
    });
    const applied = this.#step?.steps.flatMap((each) => each.kind === "apply" ? each.objects : []) ?? [];
    this.#services = new OwnServices(story, [...this.#application.objects, ...lesson ? [] : objects, ...applied]);
    this.#events = createInformer(subject.client, events, {}, subject.platform);
  }

  /** Creates the objects with which the step starts. */
  async prepare(): Promise<void> {
    const { subject, story: { view, timeline } } = this.#deps;
    const { objects, containers } = this.#application;
    const runner = new StepRunner({ subject, view, timeline, containers, signal: new AbortController().signal });
    this.#events.start();
    await view.start();
    await runner.apply([...objects, ...this.#step?.lesson ? this.#step.objects : []]);
    // The view must have seen the last of a lesson's objects.
    if (this.lesson !== undefined) await subject.platform.timers.sleep(1_000);
    await runner.awaitReady(view.workloads(), startTimeoutMs[this.lesson ? "lesson" : "tour"]).catch((error) => {
      if (!(error instanceof CliError)) throw error;
    });
    await this.lesson?.start(pictureOf(this.#step));
  }

  /** Starts the traffic and the step, once the story has begun. */
  async play(): Promise<void> {
    const { traffic } = this.#deps.story;
    traffic.startProbe();
    for (const each of this.#application.traffic) await traffic.send(each);
    this.#services.start();
    if (this.lesson === undefined) this.#tour.play(this.#index);
    else if (pictureOf(this.#step) === "raft") await traffic.send({ kind: "api", name: "api", line: 0, ...idlePace });
  }

  podDetails(key: string): PodDetails {
    return podDetailsOf(key, this.#events.list(), this.#deps);
  }

  view(): StoryView {
    const { story, model, view } = this.#deps;
    const stage = story.stage();
    const pods = stage.pods.map((each) => ({
      ...each,
      isNotModelled: model.notModelled(view.pods.get(`${each.namespace}/${each.name}`) ?? {}).length > 0,
    }));
    const services = this.#services.views(stage.services, model);
    return { ...story.snapshot(), stage: { ...stage, pods, services }, isSimulated: true, tour: this.#tourView() };
  }

  #tourView(): TourView {
    const tour = this.#tour.view();
    if (this.lesson === undefined) return tour;
    const state = this.lesson.isFinished ? "done" : "running";
    return { ...tour, index: this.#index, state, picture: pictureOf(this.#step), lesson: this.lesson.view() };
  }
}
