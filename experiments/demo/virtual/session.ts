/**
 * One run of the demo in virtual time. The plan and the script decide everything that happens, however the caller
 * divides the time, so that going back and opening a link are both a replay.
 */
import {
  type Script,
  scriptLimits,
  type TerminalEntry,
  type UserAction,
} from "../../../addons/dashboard/demo_types.ts";
import type { ControlPlaneView } from "../../../addons/dashboard/types.ts";
import { errorMessage } from "../../../base/errors.ts";
import { describeFaults } from "../../../cluster/host/faults/mod.ts";
import { CliError } from "../../../cluster/system/portable.ts";
import { installTripwires } from "../../../platform/sim/portable.ts";
import { StepRunner } from "../../engine/driver/steps.ts";
import { type VirtualSubject, virtualSubject } from "../../engine/subjects/virtual.ts";
import type { Terminal } from "../console/mod.ts";
import type { SitePlan } from "../plan.ts";
import { Story } from "../story.ts";
import type { StoryRecorder } from "../story_traffic.ts";
import { Tour } from "../tour.ts";

type TimedAction = Script["actions"][number];

/** An application that is not ready by then is shown as it is. */
const startTimeoutMs = 90_000;
/** Each step has a new cluster, which a viewer should see at work before something happens to it. */
const leadInMs = 2_000;
/** The store's disks are in the tab's memory, so it keeps five minutes of history, as Kubernetes does, and a short log. */
const autoCompactionRetention = "5m";
const snapshotEntries = 1_000;
const maxTerminalEntries = 30;
/** The account lists only the commands that can change the cluster. */
const actingCommand =
  /^\s*(kubectl\s.*\b(apply|create|run|expose|label|annotate|patch|replace|autoscale|pause|resume|delete|scale|set|restart|undo|drain|(un)?cordon|taint)\b|(sauropod\s+)?chaos\s+(?!status|help|-))/;

export class Session {
  readonly subject: VirtualSubject;
  readonly story: Story;
  readonly files: Map<string, string>;
  script: Script;
  terminal: readonly TerminalEntry[] = [];
  readonly #plan: SitePlan;
  readonly #tour: Tour;
  /** The time of the world at which the story began. */
  #originMs = 0;
  /** How many of the script's actions have been carried out. */
  #doneCount = 0;
  #interrupt = new AbortController();
  #console: Terminal | undefined;

  private constructor(plan: SitePlan, script: Script, subject: VirtualSubject, recorder?: StoryRecorder) {
    this.#plan = plan;
    this.script = script;
    this.subject = subject;
    this.files = new Map(plan.files);
    this.story = new Story(subject, recorder);
    this.#tour = new Tour(plan.steps, { subject, story: this.story, ready: Promise.resolve(), leadInMs });
  }

  /** Starts a cluster with the application, and returns it at time 0. */
  static async start(plan: SitePlan, script: Script, recorder?: StoryRecorder): Promise<Session> {
    const step = plan.steps[script.step];
    const subject = await virtualSubject({ ...plan.request, autoCompactionRetention }, step?.steps ?? [], script.seed, {
      hasMetrics: true,
      snapshotEntries,
    });
    const session = new Session(plan, script, subject, recorder);
    await subject.drive(() => session.#begin());
    return session;
  }

  async #begin(): Promise<void> {
    const { subject, story } = this;
    const { view, timeline } = story;
    const { objects, containers, traffic } = this.#plan;
    const runner = new StepRunner({ subject, view, timeline, containers, signal: new AbortController().signal });
    await view.start();
    await runner.apply(objects);
    await runner.awaitReady(view.workloads(), startTimeoutMs).catch((error) => {
      if (!(error instanceof CliError)) throw error;
    });
    await story.start();
    this.#originMs = subject.world.nowMs;
    story.traffic.startProbe();
    for (const each of traffic) await story.traffic.send(each);
    this.#tour.play(this.script.step);
  }

  /** The whole virtual milliseconds since the story began. */
  get atMs(): number {
    return Math.round(this.subject.world.nowMs - this.#originMs);
  }

  /** Whether a step, a command or the consequences of a fault are under way. */
  get isBusy(): boolean {
    return this.story.isHeld || this.story.narrator.incident !== null || this.isCommandRunning;
  }

  get prompt(): string {
    return this.#console?.prompt ?? "$";
  }

  get isCommandRunning(): boolean {
    return this.terminal.some(({ exitCode }) => exitCode === null);
  }

  /** Runs until a time, or to the whole millisecond after `isOver` holds. It carries out the actions on the way. */
  async advance(untilMs: number, isOver: () => boolean = () => false): Promise<void> {
    const { world } = this.subject;
    for (;;) {
      const next = this.script.actions[this.#doneCount];
      const stopMs = Math.min(Math.ceil(untilMs), next?.atMs ?? Infinity, scriptLimits.atMs);
      if (await this.#runUntil(isOver, stopMs)) {
        const wholeMs = Math.min(stopMs, Math.ceil(world.nowMs - this.#originMs));
        return void await this.#runUntil(() => false, wholeMs);
      }
      if (next === undefined || next.atMs > stopMs) return;
      // Code is loaded while the world stands still, since the time that it takes is not the same in each run.
      const loaded = next.kind === "command" ? (await import("../console/mod.ts")).Terminal : undefined;
      const id = ++this.#doneCount;
      world.schedule(0, () => this.#perform(next, id, loaded));
    }
  }

  async #runUntil(isOver: () => boolean, atMs: number): Promise<boolean> {
    // The shell reads the global clock, which must then be the simulation's.
    using _tripwires = installTripwires();
    return await this.subject.world.runUntil(isOver, this.#originMs + atMs);
  }

  /** Adds an action for the next millisecond, in the place of those that the script had planned. @throws RangeError */
  add(action: UserAction): void {
    if (this.#doneCount >= scriptLimits.actions || this.atMs >= scriptLimits.atMs) {
      throw new RangeError(
        `A run ends after ${scriptLimits.actions} actions or 24 hours. Choose a step to start a new one.`,
      );
    }
    const timed = { ...action, atMs: this.atMs + 1 };
    this.script = { ...this.script, actions: [...this.script.actions.slice(0, this.#doneCount), timed] };
  }

  #perform(action: TimedAction, id: number, LoadedTerminal: typeof Terminal | undefined): void {
    if (action.kind === "file") this.files.set(action.name, action.text);
    if (action.kind === "command" && LoadedTerminal !== undefined) {
      const target = { subject: this.subject, view: this.story.view, containers: this.#plan.containers };
      void this.#runCommand(action.line, id, this.#console ??= new LoadedTerminal(target, this.files));
    }
    if (action.kind === "interrupt") {
      this.#interrupt.abort();
      this.#interrupt = new AbortController();
    }
  }

  async #runCommand(line: string, id: number, terminal: Terminal): Promise<void> {
    const { subject, story: { narrator } } = this;
    const change = (changed: (entry: TerminalEntry) => Partial<TerminalEntry>) => {
      this.terminal = this.terminal.map((each) => each.id === id ? { ...each, ...changed(each) } : each);
    };
    const write = (text: string) => change(({ output }) => ({ output: output + text }));
    this.terminal = [...this.terminal.slice(1 - maxTerminalEntries), { id, line, output: "", exitCode: null }];
    if (actingCommand.test(line)) {
      narrator.say(subject.platform.clock.monotonic(), { sentence: "command", values: [line], tone: "plain" });
      narrator.disturb(subject.platform.clock.monotonic());
    }
    const exitCode = await terminal.run(line, { write, signal: this.#interrupt.signal }).catch((error) => {
      write(`${errorMessage(error)}\n`);
      return 1;
    });
    change(() => ({ exitCode }));
  }

  /** Returns what the page shows. It changes nothing in the simulation. */
  view(): ControlPlaneView {
    const { story } = this;
    return {
      components: [],
      faults: describeFaults(story.view.faults),
      scenarios: [],
      trial: null,
      lostNodes: Object.fromEntries(story.lostNodes()),
      story: { ...story.snapshot(), stage: story.stage(), isSimulated: true, tour: this.#tour.view() },
    };
  }
}
