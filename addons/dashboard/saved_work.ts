/** Keeps a reader's runs, manifests and finished lessons in the browser. Only the reader's own request deletes any. */
import { decodeLink, encodeLink, type Moment } from "./demo_link.ts";
import type { Script } from "./demo_types.ts";

export type WorkStorage = Pick<Storage, "length" | "key" | "getItem" | "setItem" | "removeItem">;

/** The events of which the reader must be told. */
export type WorkNotice = "unsaved" | "damaged" | "replaced" | "otherExport" | "shortened";

/** A replay shortens each pause to this, which is still longer than the eviction from a lost node takes. */
export const maxPauseMs = 7 * 60_000;

/** Versions, UIDs, the names of a CronJob's Jobs and addresses depend on the time that has passed. */
const timeDependentValue = /resourceVersion\W+\d|\buid\W+\w{8}-|-\d{8}\b|\b10\.(96|244)\.\d/;

/** A longer file of the shell is saved only in part, so that it cannot take the storage from the run that writes it. */
const maxShellFileLength = 50_000;

export interface SavedWorkOptions {
  /** The site's path, since several sites may share an origin. */
  readonly path: string;
  /** A checksum of the site's plan. Actions that were taken on another plan would have other effects. */
  readonly planId: string;
  /** It throws in a browser that has storage disabled. */
  storage(): WorkStorage;
  onNotice(notice: WorkNotice): void;
}

export class SavedWork {
  readonly #options: SavedWorkOptions;
  readonly #prefix: string;
  /** The values that the storage has refused, which last as long as the page does. */
  readonly #unsaved = new Map<string, string>();
  /** The value of each key as this page last knew it. Another value there is work that it must not overwrite. */
  readonly #known = new Map<string, string | null>();

  constructor(options: SavedWorkOptions) {
    this.#options = options;
    this.#prefix = `sauropod-demo ${options.path} `;
    const hasOthers = this.#keys().some((key) => key.startsWith("run/") && !key.startsWith(`run/${options.planId}/`));
    if (hasOthers && this.#get("plan") !== options.planId) options.onNotice("otherExport");
    this.#set("plan", options.planId);
  }

  /** Whether leaving the page would lose something that the reader has done. */
  get hasUnsaved(): boolean {
    return [...this.#unsaved.keys()].some((key) => /^(run|file|finished|replaced)\//.test(key));
  }

  /** The step that was opened last, without its actions. */
  get lastStep(): Script | undefined {
    const link = this.#get("step");
    return link === null ? undefined : decodeLink(link)?.script;
  }

  set lastStep(script: Script) {
    this.#set("step", encodeLink({ script: { ...script, actions: [] }, atMs: 0 }));
  }

  /** Returns the saved run of a script's step. */
  resume(script: Script): Moment | undefined {
    const key = this.#keyOf("run", script);
    const link = this.#get(key);
    const saved = link === null ? undefined : decodeLink(link)?.script;
    if (saved === undefined || saved.actions.length === 0 || this.#keyOf("run", saved) !== key) {
      if (link !== null) this.#options.onNotice("damaged");
      this.#known.delete(key);
      return undefined;
    }
    this.#known.set(key, link);
    const atMs = Math.max(Number(this.#get(this.#keyOf("time", script))) || 0, saved.actions.at(-1)?.atMs ?? 0);
    const moment = withShortPauses({ script: saved, atMs });
    if (moment.atMs < atMs) this.#options.onNotice("shortened");
    return moment;
  }

  /** Notes that the step's present run has come from a link, and so does not continue the saved one. */
  branch(script: Script): void {
    this.#known.delete(this.#keyOf("run", script));
  }

  saveRun(script: Script): void {
    const saved = decodeLink(this.#get(this.#keyOf("run", script)) ?? "")?.script.actions ?? [];
    // A reader who goes back and acts there leaves the later actions behind.
    if (!saved.every((action, i) => contentOf(action) === contentOf(script.actions[i]))) this.branch(script);
    this.#replace(this.#keyOf("run", script), encodeLink({ script, atMs: script.actions.at(-1)?.atMs ?? 0 }));
  }

  saveTime({ script, atMs }: Moment): void {
    this.#set(this.#keyOf("time", script), `${atMs}`);
  }

  forgetRun(script: Script): void {
    for (const kind of ["run", "time"] as const) this.#remove(this.#keyOf(kind, script));
  }

  /** Returns the texts of the editor by their names. */
  files(): Map<string, string> {
    const keys = this.#keys().filter((key) => key.startsWith("file/"));
    for (const key of keys) this.#known.set(key, this.#get(key));
    return new Map(keys.map((key) => [key.slice("file/".length), this.#get(key) ?? ""]));
  }

  saveFile(name: string, text: string): void {
    this.#replace(`file/${name}`, text);
  }

  /** Saves a text that does not continue the saved one, which therefore stays in the download. */
  replaceFile(name: string, text: string): void {
    this.#known.delete(`file/${name}`);
    this.saveFile(name, text);
  }

  forgetFile(name: string): void {
    this.#remove(`file/${name}`);
  }

  /** Keeps a file that a step's shell has written, for the download. @param text undefined if it was removed */
  saveShellFile(step: string, name: string, text: string | undefined): void {
    const key = `shell/${step}: ${name}`;
    if (text === undefined) this.#remove(key);
    else if (text.length <= maxShellFileLength) this.#set(key, text);
    else this.#set(key, `${text.slice(0, maxShellFileLength)}\n[The rest of this file is left out.]`);
  }

  hasShellFile(step: string, name: string): boolean {
    return this.#get(`shell/${step}: ${name}`) !== null;
  }

  /** Returns the texts by their names. That of a file which was saved only in part is undefined. */
  shellFiles(step: string): Map<string, string | undefined> {
    const prefix = `shell/${step}: `;
    return new Map(
      this.#keys().filter((key) => key.startsWith(prefix)).map((key) => {
        const text = this.#get(key) ?? "";
        return [key.slice(prefix.length), text.length > maxShellFileLength ? undefined : text];
      }),
    );
  }

  /** A lesson is known by its title, so that it stays finished when the teacher adds another before it. */
  isFinished(title: string): boolean {
    return this.#get(`finished/${title}`) !== null;
  }

  finish(title: string): void {
    if (!this.isFinished(title)) this.#set(`finished/${title}`, "true");
  }

  forgetAll(): void {
    for (const key of this.#keys()) if (key !== "plan") this.#remove(key);
  }

  /** Returns all work as a text for a person, including what can no longer be replayed. */
  text(): string {
    return this.#keys().filter((key) => !/^(plan$|step$|time\/)/.test(key)).sort().map((key) => {
      const value = this.#get(key) ?? "";
      const actions = /^(replaced\/\d+\/)?run\//.test(key) ? decodeLink(value)?.script.actions : undefined;
      const lines = actions?.flatMap((each) =>
        each.kind === "command" ? `$ ${each.line}` : each.kind === "file" ? `# ${each.name}\n${each.text}` : []
      );
      return `==> ${key} <==\n${lines?.join("\n") ?? value}\n`;
    }).join("\n");
  }

  #keyOf(kind: "run" | "time", { seed, step, isCourse }: Script): string {
    return `${kind}/${this.#options.planId}/${isCourse ? "lesson" : "step"}-${step + 1}/seed-${seed}`;
  }

  #replace(key: string, value: string): void {
    const before = this.#get(key);
    if (before !== null && before !== value && before !== this.#known.get(key)) {
      const count = this.#keys().filter((each) => each.startsWith("replaced/")).length;
      this.#set(`replaced/${count + 1}/${key}`, before);
      this.#options.onNotice("replaced");
    }
    this.#known.set(key, value);
    this.#set(key, value);
  }

  /** Returns undefined if the storage is disabled or full. */
  #attempt<T>(use: (storage: WorkStorage) => T): T | undefined {
    try {
      return use(this.#options.storage());
    } catch {
      return undefined;
    }
  }

  #keys(): string[] {
    const all = this.#attempt((storage) => Array.from({ length: storage.length }, (_, i) => storage.key(i) ?? "")) ??
      [];
    const own = all.filter((key) => key.startsWith(this.#prefix)).map((key) => key.slice(this.#prefix.length));
    return [...new Set([...own, ...this.#unsaved.keys()])];
  }

  #get(key: string): string | null {
    return this.#unsaved.get(key) ?? this.#attempt((storage) => storage.getItem(this.#prefix + key)) ?? null;
  }

  #set(key: string, value: string): void {
    try {
      this.#options.storage().setItem(this.#prefix + key, value);
      this.#unsaved.delete(key);
    } catch {
      if (!this.#unsaved.has(key)) this.#options.onNotice("unsaved");
      this.#unsaved.set(key, value);
    }
  }

  #remove(key: string): void {
    this.#unsaved.delete(key);
    this.#attempt((storage) => storage.removeItem(this.#prefix + key));
  }
}

/** The seed decides the names of pods whatever the time, so later commands still find them. */
function withShortPauses({ script, atMs }: Moment): Moment {
  const exactUntilMs = script.actions.findLast((each) => timeDependentValue.test(contentOf(each)))?.atMs ?? 0;
  let givenMs = 0;
  let shortMs = 0;
  function shorten(nextMs: number): number {
    shortMs += Math.min(nextMs - givenMs, nextMs <= exactUntilMs ? Infinity : maxPauseMs);
    givenMs = nextMs;
    return shortMs;
  }
  const actions = script.actions.map((each) => ({ ...each, atMs: shorten(each.atMs) }));
  return { script: { ...script, actions }, atMs: shorten(atMs) };
}

/** A replay may change the time of an action, and the order of its fields. */
function contentOf(action: Script["actions"][number] | undefined): string {
  return JSON.stringify(action ?? null, ["kind", "line", "name", "text"]);
}
