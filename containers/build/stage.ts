import { utf8 } from "../../base/bytes.ts";
import { isRecord } from "../../base/json.ts";
import type { Archives, FileTree } from "../../platform/archives.ts";
import { resolveUser, UserError } from "../confinement/mod.ts";
import { digestOf } from "../images/digest.ts";
import type { ImageParts, ImagePlan, MadeLayer } from "../images/maker.ts";
import { tarEnd } from "../images/tar/writer.ts";
import { argvOf, changeConfig, emptyConfig, environmentOf, type RunConfig, workingDirectoryOf } from "./config.ts";
import { expand, WordError } from "./dockerfile/words.ts";
import type { Instruction } from "./dockerfile/types.ts";
import { BuildError } from "./errors.ts";
import { LayeredFiles } from "./files/layers.ts";
import { resolve } from "./files/source.ts";
import type { Owner } from "./layers/copy.ts";
import { directoryItem, encodeItems } from "./layers/item.ts";
import type { StepCache } from "./steps.ts";

/** The state that all stages of a build share. */
export interface BuildContext {
  readonly archives: Archives;
  readonly parts: ImageParts;
  readonly cache: StepCache;
  readonly noCache: boolean;
  readonly escape: string;
  /** `--build-arg`, and what is known of the machine. */
  readonly args: ReadonlyMap<string, string>;
  /** `--secret`, by id. */
  readonly secrets: ReadonlyMap<string, Uint8Array>;
  /** `ARG` before the first `FROM`, with their values. */
  readonly globalArgs: ReadonlyMap<string, string>;
  /** The latest modification time of files, in seconds since 1970; null leaves times unchanged. */
  readonly latest: number | null;
  /** One tree a layer, for the whole build. */
  readonly openLayer: (directory: string) => FileTree;
}

/** Proxies may be used without an ARG, and are none of the image's business. */
export const proxyArgs = ["HTTP_PROXY", "HTTPS_PROXY", "FTP_PROXY", "NO_PROXY", "ALL_PROXY"]
  .flatMap((name) => [name, name.toLowerCase()]);

/** An image in the making: its configuration and its layers so far. */
export class StageState {
  readonly #buildContext: BuildContext;
  readonly #args: Map<string, string>;
  #document: Readonly<Record<string, unknown>>;
  #layers: readonly MadeLayer[];
  #hasOwnCommand = false;

  /** @param args those of the stage that this one is based on */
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

  /** The uppermost first, as a container has them. */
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

  /** Returns the part of the environment that belongs into a step's cache key. */
  keyOfEnvironment(): unknown {
    return [[...this.#args], [...environmentOf(this.config)]];
  }

  /** The value of a word at this place. @throws {BuildError} */
  expand(word: string, line: number, options: { readonly keepsQuotes?: boolean } = {}): string {
    const values = environmentOf(this.config);
    try {
      return expand(word, this.#buildContext.escape, (name) => values.get(name) ?? this.#args.get(name), options);
    } catch (error) {
      if (error instanceof WordError) throw new BuildError(line, error.message, { cause: error });
      throw error;
    }
  }

  /** False: the instruction does more than change the configuration. */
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
    const config = changeConfig(this.config, instruction, context);
    if (config === null) return false;
    this.#document = { ...this.#document, config };
    if (instruction.kind === "cmd") this.#hasOwnCommand = true;
    if (instruction.kind === "workdir") await this.#makeWorkingDirectory(instruction);
    else this.note(text, true);
    return true;
  }

  /** Docker's belongs to the user that the stage has got to. */
  async #makeWorkingDirectory({ text, line }: Instruction): Promise<void> {
    const files = this.files();
    const parts = (resolve(files, workingDirectoryOf(this.config))?.path ?? "").split("/");
    const missing = parts.map((_, index) => parts.slice(0, index + 1).join("/"))
      .filter((path) => path !== "" && files.stat(path) === null);
    if (missing.length === 0) return this.note(text, true);
    const owner = this.ownerOf(String(this.config.User ?? ""), line);
    const items = missing.map((path) => directoryItem(path, owner));
    await this.add([...encodeItems(items, null), tarEnd], text);
  }

  /** `node`, `1000:1000`, by the names of the stage's own files. A number alone is the group's, too. */
  ownerOf(user: string, line: number): Owner {
    try {
      const wishes = { groups: [], groupsPolicy: "Strict" } as const;
      const { uid, gid } = resolveUser(
        /^\d+$/.test(user) ? `${user}:${user}` : user,
        wishes,
        this.layers().map(({ tree }) => tree),
      );
      return { uid, gid };
    } catch (error) {
      if (error instanceof UserError) throw new BuildError(line, error.message, { cause: error });
      throw error;
    }
  }

  /** @param key all that the layer depends on, but for what lies below it */
  async step(text: string, key: unknown, make: () => Promise<MadeLayer | null>): Promise<"cached" | "made"> {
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

  /** In the image's history. */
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
