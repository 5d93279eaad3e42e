/** Paces a session against real time, and carries out the requests of a page: pause, speed, skip and go back. */
import {
  type PlayerRequest,
  type Script,
  scriptLimits,
  type UserAction,
} from "../../../addons/dashboard/demo_types.ts";
import type { WorkerMessage } from "../../../addons/dashboard/types.ts";
import { errorMessage } from "../../../base/errors.ts";
import type { SitePlan } from "../plan.ts";
import { DemoSession } from "./session.ts";

export interface PlayerDeps {
  /** Real milliseconds. Both must work while a simulation has replaced the global clock and timers. */
  now(): number;
  sleep(ms: number): Promise<void>;
  post(message: WorkerMessage): void;
}

/** The page gets a new view, and its requests are read, after at most this much real time. */
const frameMs = 100;
/** A cluster that keeps its pace is shown only this often, because drawing costs more than simulating. */
const restingFrameMs = 250;
/** A paused cluster runs for at most this long to answer a command, and then until the account has told its effect. */
const pausedCommandMs = 2_000;
const tellingMs = 500;
/** A skip that finds no event ends after this long, in a cluster in which something is under way and in a quiet one. */
const skipMs = { busy: 600_000, quiet: 10_000 };

export class Player {
  readonly #plan: SitePlan;
  readonly #deps: PlayerDeps;
  #requests: PlayerRequest[] = [];
  #wake: () => void = () => {};
  #session: DemoSession | null = null;
  #endMs = 0;
  #isPaused = false;
  #speed = 1;
  #inspectedPod: string | null = null;
  /** The script and the files as the page last got them. */
  #posted: readonly unknown[] = [];

  constructor(plan: SitePlan, deps: PlayerDeps) {
    this.#plan = plan;
    this.#deps = deps;
  }

  request(request: PlayerRequest): void {
    // Opening another run makes pointless whatever still waits for this one.
    const waiting = request.kind === "open" ? this.#requests.filter(({ kind }) => kind === "speed") : this.#requests;
    this.#requests = [...waiting, request];
    this.#wake();
  }

  /** Serves the requests until `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { now, post } = this.#deps;
    signal.addEventListener("abort", () => this.#wake());
    let frameAtMs = now();
    while (!signal.aborted) {
      const request = this.#requests.shift();
      const session = this.#session;
      try {
        if (request !== undefined) await this.#handle(request);
        else if (session === null || this.#isPaused) await new Promise<void>((resolve) => this.#wake = resolve);
        else {
          // A tab that was asleep, or a machine that cannot keep up, does not catch up later.
          const dueMs = this.#speed * Math.min(now() - frameAtMs, 2 * restingFrameMs);
          frameAtMs = now();
          const endsAtMs = frameAtMs + frameMs;
          // A step that is played fast stops at its conclusion, which would otherwise soon be hours ago.
          const awaitsConclusion = this.#speed > 1 && session.story.isHeld;
          const isConcluded = () => awaitsConclusion && !session.story.isHeld;
          await session.advance(session.atMs + Math.max(1, dueMs), () => isConcluded() || now() > endsAtMs);
          if (isConcluded() || session.atMs >= scriptLimits.atMs) this.#isPaused = true;
          this.#show();
          if (now() < endsAtMs) await this.#rest(frameAtMs + restingFrameMs - now());
        }
      } catch (error) {
        this.#isPaused = true;
        this.#show();
        post({ kind: "error", message: errorMessage(error) });
      }
    }
  }

  /** A request ends the rest early. */
  async #rest(ms: number): Promise<void> {
    if (this.#requests.length > 0) return;
    await Promise.race([this.#deps.sleep(ms), new Promise<void>((resolve) => this.#wake = resolve)]);
  }

  async #handle(request: PlayerRequest): Promise<void> {
    switch (request.kind) {
      case "open":
        this.#isPaused = request.isPaused;
        this.#endMs = 0;
        this.#inspectedPod = null;
        await this.#replay(request.script, request.atMs);
        break;
      case "seek":
        await this.#seek(request.atMs);
        break;
      case "skip":
        if (request.to === "passed") await this.#skipUntilPassed();
        else await (request.to === "next" ? this.#skipToNextEvent() : this.#skipToPreviousEvent());
        break;
      case "inspect":
        this.#inspectedPod = request.pod;
        break;
      case "pause":
        this.#isPaused = request.isPaused;
        break;
      case "speed":
        this.#speed = request.speed;
        break;
      case "act":
        await this.#act(request.action);
    }
    this.#show();
  }

  async #replay(script: Script, atMs: number): Promise<void> {
    this.#deps.post({ kind: "progress", share: null });
    // The old cluster can be collected before the new one grows.
    this.#session = null;
    this.#session = await DemoSession.start(this.#plan, script);
    await this.#runTo(atMs, { showsProgress: true });
  }

  async #seek(atMs: number): Promise<void> {
    const session = this.#session;
    if (session === null) return;
    this.#isPaused = true;
    if (atMs < session.atMs) await this.#replay(session.script, atMs);
    else await this.#runTo(atMs, { showsProgress: true });
  }

  /** Runs at full speed. A request that sets the time anew ends it early, and a pause ends a skip. */
  async #runTo(atMs: number, { isOver = () => false, showsProgress = false }): Promise<void> {
    const { now, post } = this.#deps;
    const session = this.#session;
    const isSuperseded = () =>
      this.#requests.some(({ kind }) => kind === "open" || kind === "seek" || kind === "pause" && !showsProgress);
    while (session !== null && session.atMs < Math.min(atMs, scriptLimits.atMs)) {
      const endsAtMs = now() + frameMs;
      await session.advance(atMs, () => isOver() || now() > endsAtMs);
      if (isOver() || isSuperseded()) return;
      if (showsProgress) post({ kind: "progress", share: session.atMs / atMs });
      else this.#show();
    }
  }

  async #skipToNextEvent(): Promise<void> {
    const session = this.#session;
    if (session === null) return;
    const { narrator } = session.story;
    const before = narrator.lineCount;
    await this.#runTo(session.atMs + (session.isBusy ? skipMs.busy : skipMs.quiet), {
      isOver: () => narrator.lineCount > before,
    });
    // The events of one moment are shown together.
    await session.advance(session.atMs + tellingMs);
  }

  async #skipUntilPassed(): Promise<void> {
    const session = this.#session;
    if (session === null) return;
    await this.#runTo(session.atMs + skipMs.busy, { isOver: () => session.guide.lesson?.isPassed ?? true });
  }

  async #skipToPreviousEvent(): Promise<void> {
    const session = this.#session;
    if (session === null) return;
    const ends = session.story.narrator.lines.map(({ atSeconds }) => 1_000 * (atSeconds + 1));
    await this.#seek(ends.findLast((endMs) => endMs < session.atMs - 1_000) ?? 0);
  }

  async #act(action: UserAction): Promise<void> {
    this.#session?.add(action);
    if (this.#session?.needsReplay) await this.#replay(this.#session.script, this.#session.atMs);
    const session = this.#session;
    if (session === null) return;
    // The future that was seen before going back will no longer happen.
    this.#endMs = session.atMs;
    await session.advance(session.atMs + 1);
    if (!this.#isPaused || action.kind === "file") return;
    await session.advance(session.atMs + pausedCommandMs, () => !session.isCommandRunning);
    await session.advance(session.atMs + tellingMs);
  }

  #show(): void {
    const { post } = this.#deps;
    const session = this.#session;
    if (session === null) return;
    const { script, files, atMs, terminal, prompt, hasLeftHome, editing } = session;
    const state = [script, ...files.keys(), ...files.values()];
    if (state.length !== this.#posted.length || state.some((each, i) => each !== this.#posted[i])) {
      this.#posted = state;
      post({ kind: "script", script, files: [...files] });
    }
    this.#endMs = Math.max(this.#endMs, atMs);
    const pod = this.#inspectedPod === null ? undefined : session.guide.podDetails(this.#inspectedPod);
    const player = {
      atMs,
      endMs: this.#endMs,
      isPaused: this.#isPaused,
      speed: this.#speed,
      terminal,
      prompt,
      hasLeftHome,
      editing,
      pod,
    };
    post({ kind: "view", plane: session.view(), player });
  }
}
