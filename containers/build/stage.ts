import { utf8 } from "../../base/bytes.ts";
import { isRecord } from "../../base/json.ts";
import type { Archives, FileTree } from "../../platform/archives.ts";
import { digestOf } from "../images/digest.ts";
import type { BuiltLayer, ImagePlan, ImageWorkspace } from "../images/maker.ts";
import { encodeTarName, endOfArchive } from "../images/tar/writer.ts";
import { expandWordAtLine, proxyEnvironmentOf } from "./args.ts";
import {
  absolutePath,
  applyConfigInstruction,
  argvOf,
  emptyConfig,
  environmentOf,
  type RunConfig,
  withEnvironment,
  workingDirectoryOf,
} from "./config.ts";
import type { Instruction, NameValuePair } from "./dockerfile/types.ts";
import { BuildError } from "./errors.ts";
import { LayeredFiles } from "./files/layers.ts";
import { type Owner, resolveOwner } from "./files/owner.ts";
import { LayerDraft } from "./layers/draft.ts";
import { encodeItems } from "./layers/item.ts";
import { type StepCache, stepCacheVersion } from "./steps.ts";

export interface BuildContext {
  readonly archives: Archives;
  readonly parts: ImageWorkspace;
  readonly cache: StepCache;
  readonly noCache: boolean;
  readonly escape: string;
  readonly args: ReadonlyMap<string, string>;
  readonly secrets: ReadonlyMap<string, Uint8Array>;
  readonly globalArgs: ReadonlyMap<string, string>;
  /** The latest modification time of files, in seconds since 1970; null leaves times unchanged. */
  readonly latest: number | null;
  /** The cache mounts that this build has emptied because of `noCache`. */
  readonly emptiedCaches: Set<string>;
  /** Opens a layer's directory. Each is opened once and cached for the whole build. */
  readonly openLayer: (directory: string) => FileTree;
  readonly note: (line: number, text: string) => void;
}

export class StageState {
  readonly #buildContext: BuildContext;
  readonly #variables: Map<string, string>;
  #document: Readonly<Record<string, unknown>>;
  #layers: readonly BuiltLayer[];
  #hasOwnCommand = false;

  /** @param inherited the variables of the base stage, over which the image's ENV takes precedence again */
  constructor(buildContext: BuildContext, plan: ImagePlan, inherited: Iterable<[string, string]> = []) {
    this.#buildContext = buildContext;
    this.#document = plan.document;
    this.#layers = plan.layers;
    this.#variables = new Map([...inherited, ...environmentOf(this.config)]);
  }

  get plan(): ImagePlan {
    return { document: this.#document, layers: this.#layers };
  }

  /** The values of ARG and ENV. The later instruction wins, as in BuildKit. */
  get variables(): ReadonlyMap<string, string> {
    return this.#variables;
  }

  get config(): RunConfig {
    return isRecord(this.#document.config) ? this.#document.config : emptyConfig;
  }

  /** Returns the layers, uppermost first. */
  layers(): { readonly directory: string; readonly tree: FileTree }[] {
    const directories = this.#buildContext.parts.directoriesOf(this.#layers).reverse();
    return directories.map((directory) => ({ directory, tree: this.#buildContext.openLayer(directory) }));
  }

  files(): LayeredFiles {
    return new LayeredFiles(this.layers().map(({ tree }) => tree));
  }

  /** Begins a layer on top of the stage's files. */
  draft(): LayerDraft {
    return new LayerDraft(this.files(), { knowsOwners: this.layers().every(({ tree }) => tree.keepsOwners) });
  }

  /** Returns the environment of a command. */
  environment(): Record<string, string> {
    return Object.fromEntries([...this.#variables, ...proxyEnvironmentOf(this.#buildContext.args)]);
  }

  /** Expands a word with the current variables. @throws {BuildError} */
  expand(word: string, line: number): string {
    return expandWordAtLine(word, this.#buildContext.escape, (name) => this.#variables.get(name), line);
  }

  /** Expands a heredoc, in which quotes are text, and which `# escape=` does not affect. @throws {BuildError} */
  expandHeredoc(text: string, line: number): string {
    return expandWordAtLine(text, "\\", (name) => this.#variables.get(name), line, { keepsQuotes: true });
  }

  /** Applies an instruction that changes the configuration. Returns false for any other, such as RUN. */
  async configure(instruction: Instruction): Promise<boolean> {
    const { line, text } = instruction;
    if (instruction.kind === "arg") {
      const { args, globalArgs } = this.#buildContext;
      for (const { name, value } of instruction.args) {
        const found = args.get(name) ?? (value === null ? globalArgs.get(name) : this.expand(value, line));
        if (found !== undefined) this.#variables.set(name, found);
      }
      this.note(text, true);
      return true;
    }
    if (instruction.kind === "env") {
      const pairs = instruction.pairs.map((
        [name, value],
      ): NameValuePair => [this.expand(name, line), this.expand(value, line)]);
      for (const [name, value] of pairs) this.#variables.set(name, value);
      this.#document = { ...this.#document, config: withEnvironment(this.config, pairs) };
      this.note(text, true);
      return true;
    }
    if (instruction.kind === "maintainer") {
      this.#document = { ...this.#document, author: instruction.value };
      this.note(text, true);
      return true;
    }
    const context = { expand: (word: string) => this.expand(word, line), hasOwnCommand: this.#hasOwnCommand };
    const config = applyConfigInstruction(this.config, instruction, context);
    if (config === null) return false;
    this.#document = { ...this.#document, config };
    if (instruction.kind === "cmd") this.#hasOwnCommand = true;
    if (instruction.kind === "workdir") await this.#makeWorkingDirectory(instruction);
    else this.note(text, true);
    return true;
  }

  /** Creates a missing WORKDIR. As in Docker, it is owned by the stage's current USER. */
  async #makeWorkingDirectory({ text, line }: Instruction): Promise<void> {
    const draft = this.draft();
    const path = draft.resolve(encodeTarName(absolutePath(workingDirectoryOf(this.config), "/")));
    if (draft.isDirectory(path)) return this.note(text, true);
    const parts = path.split("/");
    const kinds = parts.map((_, index) => draft.stat(parts.slice(0, index + 1).join("/"))?.kind ?? "directory");
    if (kinds.some((kind) => kind !== "directory")) throw new BuildError(line, `${text}: a file is in the way`);
    const owner = this.ownerOf(String(this.config.User ?? ""), line);
    const items = draft.makeDirectory(path, { owner, mode: 0o755 });
    await this.add([...encodeItems(items, this.#buildContext.latest), endOfArchive], text);
  }

  /** Resolves `node` or `1000:1000` with the stage's /etc/passwd and /etc/group. Returns null for "". */
  ownerOf(user: string, line: number): Owner | null {
    if (user === "") return null;
    const { owner, unknown } = resolveOwner(user, this.layers().map(({ tree }) => tree));
    if (unknown.length === 0) return owner;
    const reason = `unable to find ${unknown.join(" and ")}`;
    if (this.#layers.length === 0) {
      throw new BuildError(line, `${reason}: the stage has no /etc/passwd, so use numbers`);
    }
    this.#buildContext.note(line, `${reason}, so the owner is ${owner.uid}:${owner.gid}`);
    return owner;
  }

  /** Runs a step or reuses its cached layer. @param key all of its inputs except the layers below */
  async step(text: string, key: unknown, make: () => Promise<BuiltLayer | null>): Promise<"cached" | "made"> {
    const { cache, noCache, archives, latest } = this.#buildContext;
    const hash = archives.sha256();
    hash.update(utf8(JSON.stringify([stepCacheVersion, this.#layers.map(({ diffId }) => diffId), latest, key])));
    const digest = digestOf(hash);
    const known = noCache ? undefined : await cache.find(digest);
    const layer = known === undefined ? await make() : known;
    if (known === undefined) await cache.keep(digest, layer);
    if (layer !== null) this.#layers = [...this.#layers, layer];
    this.note(text, layer === null);
    return known === undefined ? "made" : "cached";
  }

  async add(tar: Iterable<Uint8Array>, text: string): Promise<void> {
    this.#layers = [...this.#layers, await this.#buildContext.parts.addLayer(tar, this.#layers)];
    this.note(text, false);
  }

  note(text: string, isEmpty: boolean): void {
    const history = Array.isArray(this.#document.history) ? this.#document.history : [];
    const created = String(this.#document.created);
    const step = { created, created_by: text, ...(isEmpty ? { empty_layer: true } : {}) };
    this.#document = { ...this.#document, history: [...history, step] };
  }

  argv(command: Parameters<typeof argvOf>[1]): string[] {
    return argvOf(this.config, command);
  }
}
