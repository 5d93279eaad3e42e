/** Plays a lesson: it waits for the reader, and checks each part against the cluster. */
import type { Statement } from "../../../addons/dashboard/core/account.ts";
import type { TerminalEntry } from "../../../addons/dashboard/demo_types.ts";
import type { LessonView, Picture } from "../../../addons/dashboard/lesson_types.ts";
import { must } from "../../../base/assert.ts";
import type { Subject } from "../../engine/subjects/subject.ts";
import type { Narrator } from "../narrator.ts";
import { ApplyTrace } from "./apply_trace.ts";
import { checkAnswers, type CheckDeps, checkReady, missing } from "./checks.ts";
import { DataObjects } from "./data_objects.ts";
import { awaitedEvents, isOfState, type Lesson, type LessonCheck, type LessonPart } from "./types.ts";

interface LessonDeps extends CheckDeps {
  readonly subject: Subject;
  readonly narrator: Narrator;
  terminal(): readonly TerminalEntry[];
}

const checkMs = 250;
const responseMs = 2_000;

interface Progress {
  readonly index: number;
  /** The ID of the latest command when the part began. */
  readonly lastCommandId: number;
  /** The sentences that the account has had since the part's predecessor passed. */
  readonly told: Set<Statement["sentence"]>;
  hasRun: boolean;
  isPassed: boolean;
  holdsSinceMs?: number | undefined;
  missing: readonly Statement[];
}

export class LessonRunner {
  readonly #lesson: Lesson;
  readonly #deps: LessonDeps;
  readonly #trace = new ApplyTrace();
  #objects: DataObjects | undefined;
  #at: Progress;
  #lastLineId = 0;

  constructor(lesson: Lesson, deps: LessonDeps) {
    this.#lesson = lesson;
    this.#deps = deps;
    this.#at = this.#progressAt(0, new Set());
  }

  #progressAt(index: number, told: Progress["told"]): Progress {
    const { run, checks, holdMs } = must(this.#lesson.parts[index], "the part exists");
    const isPassed = run === undefined && holdMs === 0 &&
      checks.every((each) => "reached" in each && this.#trace.hasReached(each.reached));
    const lastCommandId = this.#deps.terminal().at(-1)?.id ?? 0;
    return { index, lastCommandId, told, hasRun: false, isPassed, missing: [] };
  }

  get #part(): LessonPart {
    return must(this.#lesson.parts[this.#at.index], "the part exists");
  }

  get isPassed(): boolean {
    return this.#at.isPassed;
  }

  get isFinished(): boolean {
    return this.isPassed && this.#at.index === this.#lesson.parts.length - 1;
  }

  /** The checks run for as long as the simulation does. */
  async start(picture: Picture): Promise<void> {
    const { subject, view } = this.#deps;
    if (picture === "apply" || this.#lesson.parts.some(({ checks }) => checks.some((each) => "reached" in each))) {
      await this.#trace.start(subject, view);
    }
    if (picture === "configuration" || picture === "storage") {
      const objects = this.#objects = new DataObjects(subject, this.#deps);
      void this.#repeat(responseMs, () => objects.askPods());
    }
    void this.#repeat(checkMs, () => this.#check());
  }

  async #repeat(intervalMs: number, work: () => Promise<void>): Promise<never> {
    for (;; await this.#deps.subject.platform.timers.sleep(intervalMs)) await work();
  }

  /** Goes on to the next part, if the present one has passed. */
  next(): void {
    if (this.isPassed && !this.isFinished) this.#at = this.#progressAt(this.#at.index + 1, this.#at.told);
  }

  async #check(): Promise<void> {
    const { narrator, terminal, subject } = this.#deps;
    const at = this.#at;
    for (const { id, sentence } of narrator.lines) if (id > this.#lastLineId) at.told.add(sentence);
    this.#lastLineId = narrator.lineCount;
    if (at.isPassed) return;
    const { run, checks, holdMs } = this.#part;
    if (run !== undefined && !at.hasRun) {
      const attempts = terminal().filter(({ id, line }) => id > at.lastCommandId && wordsOf(line) === wordsOf(run));
      at.hasRun = attempts.some(({ exitCode }) => exitCode === 0);
      at.missing = !at.hasRun && attempts.at(-1)?.exitCode ? [missing("needsCommand")] : [];
      if (attempts.length === 0 && (terminal().at(-1)?.id ?? 0) > at.lastCommandId) {
        at.missing = [missing("needsSameCommand")];
      }
      if (!at.hasRun) return;
    }
    const found = (await Promise.all(checks.map((each) => this.#missingOf(each)))).filter((each) => each !== null);
    const nowMs = subject.platform.clock.monotonic();
    at.holdsSinceMs = found.length > 0 ? undefined : at.holdsSinceMs ?? nowMs;
    const leftMs = holdMs - Math.round(nowMs - (at.holdsSinceMs ?? nowMs));
    // Two checks of one workload find the same fault.
    const distinct = found.filter(({ values }, i) => found.findIndex((each) => each.values[0] === values[0]) === i);
    const holding = checks.some(isOfState) ? missing("needsTime", Math.ceil(leftMs / 1_000)) : missing("needsEvent");
    at.missing = found.length === 0 && leftMs > 0 ? [holding] : distinct;
    at.isPassed = at.missing.length === 0;
    if (at.isPassed) at.told.clear();
  }

  async #missingOf(check: LessonCheck): Promise<Statement | null> {
    if ("ready" in check) return checkReady(check, this.#deps);
    if ("answers" in check) return await checkAnswers(check, this.#deps);
    if ("reached" in check) {
      return this.#trace.hasReached(check.reached) ? null : missing("needsComponent", check.reached);
    }
    return awaitedEvents[check.event].some((each) => this.#at.told.has(each)) ? null : missing("needsEvent");
  }

  view(): LessonView {
    const { index, isPassed, hasRun, missing } = this.#at;
    const { parts, files } = this.#lesson;
    const focusAfter = (count: number) =>
      parts.slice(0, count).flatMap(({ checks }) => checks).findLast((each) => "reached" in each)?.reached;
    return {
      part: this.#part,
      earlier: parts.slice(0, index).map((part, i) => ({ part, focus: focusAfter(i + 1) })),
      partIndex: index,
      partCount: parts.length,
      isPassed,
      hasRun,
      missing,
      files: files.map(([name]) => name),
      focus: focusAfter(index + Number(isPassed)),
      trace: this.#trace.records(),
      objects: this.#objects?.view() ?? [],
      responses: this.#objects?.responses ?? {},
    };
  }
}

/** Returns a command without the spellings that rarely change its meaning. */
function wordsOf(line: string): string {
  return line.trim().replace(/^k /, "kubectl ").replace(/^sauropod /, "").replaceAll('"', "'").split(/[\s=]+/).join(
    " ",
  );
}
