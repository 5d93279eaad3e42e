/**
 * One run of the demo in virtual time. The plan and the script decide everything that happens, however the caller
 * divides the time, so that going back and opening a link are both a replay.
 */
import {
  type EditedFile,
  type Script,
  scriptLimits,
  type TerminalEntry,
  type UserAction,
} from "../../../addons/dashboard/demo_types.ts";
import type { ControlPlaneView } from "../../../addons/dashboard/types.ts";
import { errorMessage } from "../../../base/errors.ts";
import { describeFaults } from "../../../cluster/host/faults/mod.ts";
import { installTripwires } from "../../../platform/sim/portable.ts";
import { type VirtualSubject, virtualSubject } from "../../engine/subjects/virtual.ts";
import type { Terminal } from "../console/mod.ts";
import { ModelledCluster } from "../images/model.ts";
import { hasApplication, type SitePlan, stepOf } from "../plan.ts";
import { Story } from "../story.ts";
import type { StoryRecorder } from "../story_traffic.ts";
import { Guide } from "./guide.ts";
import { isAbridgeable } from "./simulation_kind.ts";

type TimedAction = Script["actions"][number];

/** The store's disks are in the tab's memory, so it keeps five minutes of history, as Kubernetes does, and a short log. */
const autoCompactionRetention = "5m";
const snapshotEntries = 1_000;
const replayNotice = "Note: this fault needs a fuller simulation, so your run was replayed from its start. Pods may " +
  "have started on other nodes than you saw before. The fault did not move them: a pod never changes its node.\n";
const maxTerminalEntries = 30;
/** The account lists only the commands that can change the cluster. */
const actingCommand =
  /(^|&&|[;|])\s*(kubectl\s.*\b(apply|create|run|expose|label|annotate|edit|patch|replace|autoscale|pause|resume|delete|scale|set|restart|undo|drain|(un)?cordon|taint)\b|(sauropod\s+)?chaos\s+(?!status|help|-))/;

export class DemoSession {
  readonly subject: VirtualSubject;
  readonly model: ModelledCluster;
  readonly story: Story;
  readonly guide: Guide;
  readonly files: Map<string, string>;
  script: Script;
  terminal: readonly TerminalEntry[] = [];
  readonly #plan: SitePlan;
  /** The time of the world at which the story began. */
  #originMs = 0;
  /** How many of the script's actions have been carried out. */
  #doneCount = 0;
  #interrupt = new AbortController();
  #console: Terminal | undefined;

  private constructor(
    plan: SitePlan,
    script: Script,
    { subject, model }: Pick<DemoSession, "subject" | "model">,
    recorder?: StoryRecorder,
  ) {
    const { lesson } = stepOf(plan, script) ?? {};
    this.#plan = plan;
    this.script = script;
    this.subject = subject;
    this.model = model;
    this.files = new Map([...hasApplication(plan, script) ? plan.files : [], ...lesson?.files ?? []]);
    this.story = new Story(subject, recorder);
    this.guide = new Guide(plan, script, {
      subject,
      story: this.story,
      model: this.model,
      terminal: () => this.terminal,
    });
  }

  /** Starts a cluster with the application, and returns it at time 0. */
  static async start(plan: SitePlan, script: Script, recorder?: StoryRecorder): Promise<DemoSession> {
    const step = stepOf(plan, script);
    const applied = (step?.steps ?? []).flatMap((each) => each.kind === "apply" ? each.objects : []);
    const objects = [...plan.objects, ...step?.objects ?? [], ...applied].map(({ object }) => object);
    const model = await ModelledCluster.create(objects, script.seed);
    const subject = await virtualSubject({ ...plan.request, autoCompactionRetention }, step?.steps ?? [], script.seed, {
      hasMetrics: true,
      snapshotEntries,
      model,
      isAbridged: isAbridgeable(plan, script),
    });
    const session = new DemoSession(plan, script, { subject, model }, recorder);
    await subject.drive(() => session.#begin());
    return session;
  }

  async #begin(): Promise<void> {
    this.model.connect(this.subject, this.story.view);
    await this.guide.prepare();
    await this.story.start();
    this.#originMs = this.subject.world.nowMs;
    await this.guide.play();
  }

  /** The whole virtual milliseconds since the story began. */
  get atMs(): number {
    return Math.round(this.subject.world.nowMs - this.#originMs);
  }

  /** Whether a step, a command or the consequences of a fault are under way. */
  get isBusy(): boolean {
    return this.story.isHeld || this.story.narrator.incident !== null || this.isCommandRunning;
  }

  /** Whether an added action has changed the kind of simulation that the script needs, so that it must be replayed. */
  get needsReplay(): boolean {
    return this.subject.simulation.isAbridged !== isAbridgeable(this.#plan, this.script);
  }

  /** Whether the command with this ID, or a file since the command before it, is the first to need the full simulation. */
  #changesSimulation(id: number): boolean {
    const isAbridgeableUpTo = (count: number) =>
      isAbridgeable(this.#plan, { ...this.script, actions: this.script.actions.slice(0, count) });
    return !this.subject.simulation.isAbridged && !isAbridgeableUpTo(id) &&
      isAbridgeableUpTo(this.terminal.at(-1)?.id ?? 0);
  }

  get prompt(): string {
    return this.#console?.prompt ?? "$";
  }

  get hasLeftHome(): boolean {
    return this.#console?.hasLeftHome ?? false;
  }

  /** The file for which a command waits, unless the script already holds what the reader did next. */
  get editing(): EditedFile | undefined {
    return this.#doneCount < this.script.actions.length ? undefined : this.#console?.editor.file;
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
      if (loaded !== undefined) await this.model.loadShell();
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
        `A run ends after ${scriptLimits.actions} actions or 24 hours. Press Start over for a new one.`,
      );
    }
    const timed = { ...action, atMs: this.atMs + 1 };
    this.script = { ...this.script, actions: [...this.script.actions.slice(0, this.#doneCount), timed] };
  }

  #perform(action: TimedAction, id: number, LoadedTerminal: typeof Terminal | undefined): void {
    if (action.kind === "file") this.files.set(action.name, action.text);
    if (action.kind === "command" && LoadedTerminal !== undefined) {
      const target = {
        subject: this.subject,
        view: this.story.view,
        containers: this.#plan.containers,
        model: this.model,
      };
      void this.#runCommand(action.line, id, this.#console ??= new LoadedTerminal(target, this.files));
    }
    if (action.kind === "closeEditor") this.#console?.editor.close();
    if (action.kind === "next") this.guide.lesson?.next();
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
    this.terminal = [...this.terminal.slice(1 - maxTerminalEntries), {
      id,
      prompt: terminal.prompt,
      line,
      output: this.#changesSimulation(id) ? replayNotice : "",
      exitCode: null,
    }];
    if (actingCommand.test(line)) {
      narrator.say(subject.platform.clock.monotonic(), {
        sentence: "command",
        values: [line.replace(/\n.*/s, " …")],
        tone: "plain",
      });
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
      story: this.guide.view(),
    };
  }
}
