import { utf8 } from "../../base/bytes.ts";
import { isRecord } from "../../base/json.ts";
import type { Archives, FileTree } from "../../platform/archives.ts";
import { resolveUser, UserError } from "../confinement/mod.ts";
import { digestOf } from "../images/digest.ts";
import type { BuiltLayer, ImagePlan, ImageWorkspace } from "../images/maker.ts";
import { endOfArchive } from "../images/tar/writer.ts";
import {
  applyConfigInstruction,
  argvOf,
  emptyConfig,
  environmentOf,
  type RunConfig,
  workingDirectoryOf,
} from "./config.ts";
import { expandVariables, WordError } from "./dockerfile/words.ts";
import type { Instruction } from "./dockerfile/types.ts";
import { BuildError } from "./errors.ts";
import { LayeredFiles } from "./files/layers.ts";
import { resolveInRoot } from "./files/source.ts";
import type { Owner } from "./layers/copy.ts";
import { directoryItem, encodeItems } from "./layers/item.ts";
import type { StepCache } from "./steps.ts";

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
  /** Opens a layer's directory. Each is opened once and cached for the whole build. */
  readonly openLayer: (directory: string) => FileTree;
}

/** The proxy variables, which need no ARG and are not recorded in the image. */
export const proxyArgs = ["HTTP_PROXY", "HTTPS_PROXY", "FTP_PROXY", "NO_PROXY", "ALL_PROXY"]
  .flatMap((name) => [name, name.toLowerCase()]);

export class StageState {
  readonly #buildContext: BuildContext;
  readonly #args: Map<string, string>;
  #document: Readonly<Record<string, unknown>>;
  #layers: readonly BuiltLayer[];
  #hasOwnCommand = false;

  /** @param args the build arguments inherited from the base stage */
  constructor(buildContext: BuildContext, plan: ImagePlan, args: Iterable<[string, string]> = []) {
    this.#args = new Map(args);
    this.#buildContext = buildContext;
    this.#document = plan.document;
    this.#layers = plan.layers;
  }

  get plan(): ImagePlan {
    return { document: this.#document, layers: this.#layers };
  }

  get args(): ReadonlyMap<string, string> {
    return this.#args;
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

  /** Returns the environment of a command, in which ENV overrides ARG. */
  environment(): Record<string, string> {
    const proxies = [...this.#buildContext.args].filter(([name]) => proxyArgs.includes(name));
    return Object.fromEntries([...proxies, ...this.#args, ...environmentOf(this.config)]);
  }

  /** Returns the part of the environment that goes into a step's cache key. */
  keyOfEnvironment(): unknown {
    return [[...this.#args], [...environmentOf(this.config)]];
  }

  /** Expands a word with the current ENV and ARG values. @throws {BuildError} */
  expand(word: string, line: number, options: { readonly keepsQuotes?: boolean } = {}): string {
    const values = environmentOf(this.config);
    try {
      return expandVariables(
        word,
        this.#buildContext.escape,
        (name) => values.get(name) ?? this.#args.get(name),
        options,
      );
    } catch (error) {
      if (error instanceof WordError) throw new BuildError(line, error.message, { cause: error });
      throw error;
    }
  }

  /** Applies an instruction that changes the configuration. Returns false for any other, such as RUN. */
  async configure(instruction: Instruction): Promise<boolean> {
    const { line, text } = instruction;
    if (instruction.kind === "arg") {
      const { args, globalArgs } = this.#buildContext;
      for (const { name, value } of instruction.args) {
        const found = args.get(name) ?? (value === null ? globalArgs.get(name) : this.expand(value, line));
        if (found !== undefined) this.#args.set(name, found);
      }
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
    const files = this.files();
    const parts = (resolveInRoot(files, workingDirectoryOf(this.config))?.path ?? "").split("/");
    const missing = parts.map((_, index) => parts.slice(0, index + 1).join("/"))
      .filter((path) => path !== "" && files.stat(path) === null);
    if (missing.length === 0) return this.note(text, true);
    const owner = this.ownerOf(String(this.config.User ?? ""), line);
    const items = missing.map((path) => directoryItem(path, owner));
    await this.add([...encodeItems(items, null), endOfArchive], text);
  }

  /** Resolves `node` or `1000:1000` with the stage's /etc/passwd and /etc/group. A lone UID is also the GID. */
  ownerOf(user: string, line: number): Owner {
    try {
      const groupOptions = { groups: [], groupsPolicy: "Strict" } as const;
      const { uid, gid } = resolveUser(
        /^\d+$/.test(user) ? `${user}:${user}` : user,
        groupOptions,
        this.layers().map(({ tree }) => tree),
      );
      return { uid, gid };
    } catch (error) {
      if (error instanceof UserError) throw new BuildError(line, error.message, { cause: error });
      throw error;
    }
  }

  /** Runs a step or reuses its cached layer. @param key all of its inputs except the layers below */
  async step(text: string, key: unknown, make: () => Promise<BuiltLayer | null>): Promise<"cached" | "made"> {
    const { cache, noCache, archives, latest } = this.#buildContext;
    const hash = archives.sha256();
    hash.update(utf8(JSON.stringify([this.#layers.map(({ diffId }) => diffId), latest, key])));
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
