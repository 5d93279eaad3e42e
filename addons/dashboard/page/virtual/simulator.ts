/** The page's side of the worker that runs the cluster. It saves what the reader does there. */
import { utf8 } from "../../../../base/bytes.ts";
import { crc32c } from "../../../../base/crc32c.ts";
import { decodeLink, encodeLink, type Moment } from "../../demo_link.ts";
import { type PlayerRequest, type PlayerView, type Script, scriptLimits } from "../../demo_types.ts";
import { SavedWork, type WorkNotice } from "../../saved_work.ts";
import type { ControlPlaneView, TourStepView, WorkerMessage, WorkerRequest } from "../../types.ts";
import type { PlaneFeed } from "../map/plane_feed.ts";
import { t } from "../ui/words.ts";

export function startWorker(onMessage: (message: WorkerMessage) => void) {
  const worker = new Worker("worker.js", { type: "module" });
  const loaded = Promise.withResolvers<void>();
  worker.onmessage = ({ data }: MessageEvent<WorkerMessage>) =>
    data.kind === "loaded" ? loaded.resolve() : onMessage(data);
  worker.onerror = ({ message }) =>
    onMessage({ kind: "error", message: t("The simulator has stopped: {0}", message || t("it could not be loaded")) });
  return {
    send: (request: WorkerRequest) => void loaded.promise.then(() => worker.postMessage(request)),
    stop: () => worker.terminate(),
  };
}

/** The time of a run is saved whenever it has changed by this much. */
const saveTimeMs = 1_000;
/** A new run is first shown at this time, when its first requests have been counted. */
const firstViewMs = 500;

type OutlineStep = TourStepView & { readonly lesson?: { readonly files: readonly (readonly string[])[] } };

export class Simulator {
  /** The text of the site's plan, and the steps in it. */
  readonly plan: string;
  readonly outline: Readonly<Record<"steps" | "course", readonly OutlineStep[]>>;
  readonly work: SavedWork;
  readonly notices = new Set<WorkNotice>();
  /** The texts that the reader has edited. They outlive a run. */
  readonly drafts = new Map<string, string>();
  plane: ControlPlaneView | undefined;
  player: PlayerView | undefined;
  script: Script;
  /** The files of the run's terminal. */
  files: ReadonlyMap<string, string> = new Map();
  /** The share of a replay that is done. It is null while the cluster starts, and undefined once it runs. */
  progress: number | null | undefined = null;
  error = "";
  onChange = () => {};
  readonly #worker: ReturnType<typeof startWorker>;
  /** A run from a link becomes the reader's own with their first action in it. */
  #isOwn = false;
  /** Messages of the previous run may arrive until the worker has begun the one that was asked for. */
  #isOpening = false;
  #savedAtMs = 0;
  /** The names of the drafts that have given way to the files of a run from a link. */
  readonly #hiddenDrafts = new Set<string>();

  private constructor(plan: string, worker: ReturnType<typeof startWorker>) {
    this.plan = plan;
    this.outline = JSON.parse(plan);
    this.script = this.#firstStep;
    this.#worker = worker;
    this.work = new SavedWork({
      path: new URL(".", location.href).pathname,
      planId: (crc32c(utf8(plan)) >>> 0).toString(16),
      storage: () => localStorage,
      onNotice: (notice) => this.notices.add(notice),
    });
    worker.send({ kind: "plan", json: plan });
    addEventListener("hashchange", () => this.#openAddress());
    addEventListener("beforeunload", (event) => void (this.work.hasUnsaved && event.preventDefault()));
    this.#openAddress();
  }

  /** @throws Error if the site's plan cannot be loaded */
  static async start(): Promise<Simulator> {
    const started = Promise.withResolvers<Simulator>();
    const worker = startWorker(async (message) => (await started.promise).#onMessage(message));
    const response = await fetch("demo.json");
    if (!response.ok) throw new Error(`demo.json: ${response.status} ${response.statusText}`);
    started.resolve(new Simulator(await response.text(), worker));
    return await started.promise;
  }

  get #firstStep(): Script {
    const { course, steps: [first = {}] } = this.outline;
    const isCourse = course.length > 0;
    return { seed: 1, step: isCourse || "lesson" in first ? 0 : -1, isCourse, actions: [] };
  }

  #exists({ step, isCourse }: Script): boolean {
    return step < this.outline[isCourse ? "course" : "steps"].length;
  }

  #openAddress(): void {
    const fragment = location.hash.slice(1);
    const moment = fragment === "" ? undefined : decodeLink(fragment);
    if (!moment || !this.#exists(moment.script)) {
      const last = moment === undefined ? this.work.lastStep : undefined;
      this.openStep(last !== undefined && this.#exists(last) ? { isCourse: false, ...last } : this.#firstStep);
      if (moment !== undefined) this.error = t("This link is damaged, so the demo starts at its beginning.");
      return;
    }
    const { script, atMs } = moment;
    const namesOnlyStep = atMs === 0 && script.actions.length === 0;
    const saved = namesOnlyStep ? this.work.resume(script) : void this.work.branch(script);
    this.#open(saved ?? moment, { isOwn: namesOnlyStep, isPaused: !(namesOnlyStep && script.isCourse) });
  }

  /** Opens a step where the reader has left it. */
  openStep(step: Partial<Script>): void {
    const script = { ...this.script, ...step, actions: [] };
    this.#clearAddress();
    this.#open(this.work.resume(script) ?? { script, atMs: firstViewMs }, { isOwn: true, isPaused: false });
  }

  #open(moment: Moment, { isOwn, isPaused }: { isOwn: boolean; isPaused: boolean }): void {
    this.script = this.work.lastStep = moment.script;
    this.drafts.clear();
    this.#hiddenDrafts.clear();
    for (const [key, text] of this.work.files()) {
      const name = key.split("\n").at(-1) ?? "";
      if (key === this.#draftKeyOf(name)) this.drafts.set(name, text);
    }
    // No replay brings back the shell's files if their run is damaged, or belongs to another export.
    for (
      const [name, text] of isOwn && moment.script.actions.length === 0 ? this.work.shellFiles(this.#stepName) : []
    ) {
      if (text !== undefined && !this.drafts.has(name)) this.edit(name, text);
    }
    this.progress = null;
    this.#isOwn = isOwn;
    this.#isOpening = true;
    this.send({ kind: "open", ...moment, isPaused });
  }

  /** The address names a moment only until the run departs from it. */
  #clearAddress(): void {
    if (location.hash !== "") history.replaceState(null, "", location.pathname + location.search);
  }

  startOver(scope: "step" | "all"): void {
    const names = scope === "all"
      ? [...this.drafts.keys()]
      : [...this.plane?.story?.tour?.lesson?.files ?? [], ...this.work.shellFiles(this.#stepName).keys()];
    for (const name of names) {
      this.edit(name, undefined);
      this.work.saveShellFile(this.#stepName, name, undefined);
    }
    if (scope === "all") this.work.forgetAll();
    else this.work.forgetRun(this.script);
    this.openStep(scope === "all" ? this.#firstStep : {});
  }

  /** Puts the run into the address, for a reload that the storage would not let it survive. */
  prepareReload(): void {
    if (!this.work.hasUnsaved) return;
    history.replaceState(null, "", `#${encodeLink({ script: this.script, atMs: this.player?.atMs ?? 0 })}`);
  }

  #onMessage(message: WorkerMessage): void {
    if (message.kind === "error") {
      this.error = message.message;
      this.progress = undefined;
    } else if (message.kind === "progress") {
      this.progress = message.share;
      if (message.share === null) this.#isOpening = false;
    } else if (this.#isOpening) return;
    if (message.kind === "script") this.#onScript(message.script, new Map(message.files));
    if (message.kind === "view") this.#onView(message.plane, message.player);
    this.onChange();
  }

  #onScript(script: Script, files: ReadonlyMap<string, string>): void {
    // The earlier versions that a replay brings are not the reader's changes.
    if (this.progress === undefined && this.#isOwn) this.#followShell(files);
    for (const [name, text] of this.#isOwn || script.actions.length === 0 ? [] : files) {
      const isNew = text !== this.files.get(name) || this.progress !== undefined;
      if (isNew && text !== this.drafts.get(name) && this.drafts.delete(name)) this.#hiddenDrafts.add(name);
    }
    this.script = script;
    this.files = files;
    this.#savedAtMs = -Infinity;
    if (this.#isOwn && script.actions.length > 0) this.work.saveRun(script);
  }

  /** Saves the files that the shell has changed, and lets their drafts follow. */
  #followShell(files: ReadonlyMap<string, string>): void {
    for (const name of new Set([...this.files.keys(), ...files.keys()])) {
      const before = this.files.get(name);
      const text = files.get(name);
      const draft = this.drafts.get(name);
      if (text === before || text !== undefined && text === draft) continue;
      // The draft's key depends on the saved file, which is therefore written first and removed last.
      if (text !== undefined) this.work.saveShellFile(this.#stepName, name, text);
      if (draft !== undefined && draft === before) this.edit(name, text);
      if (text === undefined) this.work.saveShellFile(this.#stepName, name, undefined);
    }
  }

  #onView(plane: ControlPlaneView, player: PlayerView): void {
    this.plane = plane;
    this.player = player;
    this.progress = undefined;
    if (!this.#isOwn) return;
    const { name } = player.editing ?? {};
    // A file that vi creates belongs to its step, as the shell's other files do.
    if (name !== undefined && !this.drafts.has(name) && !this.files.has(name)) {
      this.work.saveShellFile(this.#stepName, name, "");
    }
    const tour = plane.story?.tour;
    const title = tour?.steps[tour.index]?.title.en;
    if (tour?.lesson !== undefined && tour.state === "done" && title !== undefined) this.work.finish(title);
    if (this.script.actions.length > 0 && (player.isPaused || Math.abs(player.endMs - this.#savedAtMs) >= saveTimeMs)) {
      this.work.saveTime({ script: this.script, atMs: this.#savedAtMs = player.endMs });
    }
  }

  send(request: PlayerRequest): void {
    this.error = "";
    if (request.kind === "act") {
      this.#isOwn = true;
      this.#adoptLinkedFiles();
      this.#clearAddress();
    }
    this.#worker.send(request);
    this.onChange();
  }

  /** Gives the step its own drafts of a link's files, so that the hidden ones do not replace them after a reload. */
  #adoptLinkedFiles(): void {
    for (const [name, text] of this.files) {
      if (!this.#hiddenDrafts.delete(name)) continue;
      this.work.saveShellFile(this.#stepName, name, text);
      this.work.replaceFile(this.#draftKeyOf(name), text);
      this.drafts.set(name, text);
    }
  }

  /** Runs a button's command, for which it leaves the shell of a container and returns to the home directory. */
  run(line: string): void {
    if ((this.player?.prompt ?? "$") !== "$") this.type("exit");
    if (this.player?.hasLeftHome) this.type("cd");
    this.type(line);
  }

  /** Runs a typed command, with the editor's text of each file that it names. */
  type(line: string): void {
    const namesAll = /\bls\b|\*\.|\s(\*|\.\/?)(\s|$)/.test(line);
    for (const name of this.drafts.keys()) {
      if (namesAll || line.includes(name.replace(/.*\//, ""))) this.writeDraft(name);
    }
    this.send({ kind: "act", action: { kind: "command", line } });
  }

  /** @param text undefined discards the draft */
  edit(name: string, text: string | undefined): void {
    if (text !== undefined && this.#hiddenDrafts.has(name)) this.#adoptLinkedFiles();
    if (text === undefined) {
      this.drafts.delete(name);
      this.work.forgetFile(this.#draftKeyOf(name));
    } else {
      this.drafts.set(name, text);
      this.work.saveFile(this.#draftKeyOf(name), text);
    }
    this.onChange();
  }

  get #step(): OutlineStep | undefined {
    return this.outline[this.script.isCourse ? "course" : "steps"][this.script.step];
  }

  get #stepName(): string {
    return this.#step?.title.en ?? (this.script.isCourse ? "An empty cluster" : "Free practice");
  }

  /** The files that a step brings or that its shell writes have drafts of their own, since other steps may use their names. */
  #draftKeyOf(name: string): string {
    const isOwn = this.#step?.lesson?.files.some(([each]) => each === name) ||
      this.work.hasShellFile(this.#stepName, name);
    return isOwn ? `${this.#stepName}\n${name}` : name;
  }

  /** Gives the terminal the editor's text of a file. */
  writeDraft(name: string): void {
    const text = this.drafts.get(name);
    if (text === undefined || text === this.files.get(name) || text.length > scriptLimits.textLength) return;
    this.send({ kind: "act", action: { kind: "file", name, text } });
  }
}

/** Returns the map's feed. Each button runs the command that a user could type. */
export function planeOf(simulator: Simulator, { showsErrors = true }): PlaneFeed {
  const { plane, player } = simulator;
  const run = (line: string) => simulator.run(line);
  const last = player?.terminal.at(-1);
  const word = (target: string) => target.replace(/^node\//, "");
  return {
    view: plane,
    error: "",
    mayInject: true,
    mayDrain: true,
    actionError: showsErrors && last?.exitCode ? last.output.trim() : "",
    inject(action, target) {
      if (action !== "tour") {
        return run(`sauropod chaos ${action === "isolate" ? "partition" : action} ${word(target)}`);
      }
      simulator.openStep({ step: Number(target) });
    },
    openPod: (pod) => simulator.send({ kind: "inspect", pod }),
    drain: (nodes) => run(`kubectl drain ${nodes.join(" ")} --ignore-daemonsets --delete-emptydir-data`),
    heal(target, cordoned) {
      if (cordoned.length === 0 || plane?.faults.length) run(`sauropod chaos heal ${word(target)}`);
      if (cordoned.length > 0) run(`kubectl uncordon ${cordoned.join(" ")}`);
    },
  };
}
