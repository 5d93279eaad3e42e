import { fromUtf8, utf8 } from "../../base/bytes.ts";
import type { Disk } from "../../platform/mod.ts";
import { digestOf } from "../images/digest.ts";
import { LayerWriter } from "../images/layer_writer.ts";
import { TarReader } from "../images/tar/reader.ts";
import { encodeTarName, endOfArchive } from "../images/tar/writer.ts";
import { absolutePath, workingDirectoryOf } from "./config.ts";
import type { RunMount } from "./dockerfile/types.ts";
import { BuildError, CopyError } from "./errors.ts";
import { LayeredFiles } from "./files/layers.ts";
import { normalizedParts, resolveInRoot, type SourceFiles } from "./files/source.ts";
import { layerItemsForCopy } from "./layers/copy.ts";
import { LayerDraft } from "./layers/draft.ts";
import { encodeItems, hashItems, type LayerItem, layerItemOf } from "./layers/item.ts";
import type { CommandSpec } from "./run.ts";
import type { BuildContext, StageState } from "./stage.ts";

/** One `RUN --mount` with its variables expanded. Nothing is written to disk until `create` is called. */
export interface PreparedMount {
  /** The mount's contribution to the step's cache key. It never includes a secret's content. */
  readonly key: unknown;
  readonly env?: Readonly<Record<string, string>>;
  /** The directory of a cache mount, and whether the command must be its only user among those that lock it. */
  readonly cache?: { readonly name: string; readonly isLocked: boolean };
  /** Creates the mount's source. @param scratch a path for this mount only, removed after the command */
  create?(scratch: string): Promise<CommandSpec["mounts"][number]>;
}

export interface MountContext {
  readonly buildContext: BuildContext;
  readonly stage: StageState;
  readonly line: number;
  readonly disk: Disk;
  readonly cachesDirectory: string;
  /** Returns the files of a stage or an image, or of the build context for "". */
  filesOf(from: string): Promise<SourceFiles>;
}

/** @throws {BuildError} */
export async function prepareMount({ kind, options }: RunMount, context: MountContext): Promise<PreparedMount> {
  const values = new Options(options, context);
  switch (kind) {
    case "bind":
      return bindMount(values, await context.filesOf(options.from ?? ""), context);
    case "cache":
      return cacheMount(values, context);
    case "secret":
      return secretMount(values, context);
    case "tmpfs": {
      const mount = { target: values.target(), isFile: false, readOnly: values.isReadOnly(false) };
      return {
        key: [kind, mount],
        async create(source) {
          await context.disk.mkdir(source);
          // As under runc, the mount takes the mode of a directory that it covers.
          const covered = resolveInRoot(context.stage.files(), encodeTarName(mount.target))?.entry;
          await context.disk.setMode(source, covered?.mode ?? 0o1777);
          return { ...mount, source };
        },
      };
    }
  }
}

/** Mounts a copy, which honours .dockerignore, flattens a stage's layers, and discards writes made with `rw`. */
function bindMount(
  values: Options,
  files: SourceFiles,
  { buildContext: { archives }, disk, line }: MountContext,
): PreparedMount {
  const named = values.text("source");
  const { path = "", entry = null } = resolveInRoot(files, normalizedParts(encodeTarName(named)).join("/")) ?? {};
  if (entry === null && path !== "") throw new BuildError(line, `RUN --mount: there is no ${named}`);
  const isFile = entry !== null && entry.kind !== "directory";
  function* items(): Generator<LayerItem> {
    const plan = { target: "/source", owner: null, mode: "", exclude: [] };
    const draft = new LayerDraft(new LayeredFiles([]), { knowsOwners: true });
    try {
      if (entry !== null) yield* layerItemsForCopy({ kind: "path", files, path }, plan, draft);
    } catch (error) {
      throw error instanceof CopyError ? new BuildError(line, `RUN --mount: ${error.message}`) : error;
    }
    const directoryItem = entry === null || isFile || path === "" ? null : layerItemOf(files, path, entry, "source");
    if (directoryItem !== null) yield directoryItem;
  }
  const hash = archives.sha256();
  hashItems(items(), hash);
  const mount = { target: values.target(), isFile, readOnly: values.isReadOnly(true) };
  return {
    key: ["bind", mount, digestOf(hash)],
    async create(scratch) {
      await disk.mkdir(scratch);
      const tree = archives.openTree(scratch);
      const writer = new LayerWriter(tree);
      try {
        const reader = new TarReader(writer);
        for (const piece of encodeItems(items(), null)) reader.write(piece);
        reader.write(endOfArchive);
        reader.finish();
        writer.finish();
      } finally {
        writer.abandon();
        tree.close();
      }
      if (entry === null) await disk.mkdir(`${scratch}/source`); // The stage has no files.
      return { ...mount, source: `${scratch}/source` };
    },
  };
}

function cacheMount(values: Options, { buildContext, disk, cachesDirectory, line }: MountContext): PreparedMount {
  const mount = { target: values.target(), isFile: false, readOnly: values.isReadOnly(false) };
  const attributes = values.attributes(0o755);
  const sharing = values.text("sharing") || "shared";
  if (!["shared", "locked", "private"].includes(sharing)) {
    throw new BuildError(line, `RUN --mount: sharing=${sharing} is not one of shared, locked and private`);
  }
  const hash = buildContext.archives.sha256();
  // As in BuildKit, the same ID with another owner or mode is another cache.
  const variant = ["uid", "gid", "mode"].some((name) => values.text(name) !== "") ? JSON.stringify(attributes) : "";
  const written = values.text("target");
  hash.update(
    utf8(
      (values.text("id") || (written.startsWith("/") ? mount.target : normalizedParts(written).join("/"))) + variant,
    ),
  );
  const name = digestOf(hash).slice(7, 31);
  return {
    key: ["cache", mount, name, attributes],
    cache: { name, isLocked: sharing !== "shared" },
    async create() {
      const source = `${cachesDirectory}/${name}`;
      await buildContext.parts.exclusive("caches", async () => {
        if (await disk.stat(source) !== null) return;
        await disk.mkdir(`${source}.new`);
        await setAttributes(disk, `${source}.new`, attributes);
        await disk.rename(`${source}.new`, source);
      });
      return { ...mount, source };
    },
  };
}

function secretMount(values: Options, { buildContext, disk, line }: MountContext): PreparedMount {
  const named = values.text("target");
  const variable = values.text("env");
  const id = values.text("id") || values.text("source") || named.slice(named.lastIndexOf("/") + 1);
  const attributes = values.attributes(0o400);
  const key = ["secret", id, named, variable, attributes];
  const content = buildContext.secrets.get(id);
  if (content === undefined) {
    if (values.flag("required") !== true) return { key, env: variable === "" ? {} : { [variable]: "" } };
    throw new BuildError(line, `RUN --mount: the secret ${id} is required: build with --secret id=${id},src=FILE`);
  }
  const env = variable === "" ? {} : { [variable]: fromUtf8(content) };
  if (variable !== "" && named === "") return { key, env };
  const target = named === "" ? `/run/secrets/${id.slice(id.lastIndexOf("/") + 1)}` : values.target();
  return {
    key,
    env,
    async create(source) {
      await disk.writeFileAtomic(source, content);
      await setAttributes(disk, source, attributes);
      return { source, target, isFile: true, readOnly: true, isSecret: true };
    },
  };
}

interface Attributes {
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}

async function setAttributes(disk: Disk, path: string, { mode, uid, gid }: Attributes): Promise<void> {
  if (uid !== 0 || gid !== 0) await disk.setOwner(path, { uid, gid });
  await disk.setMode(path, mode);
}

class Options {
  readonly #given: RunMount["options"];
  readonly #context: MountContext;

  constructor(given: RunMount["options"], context: MountContext) {
    this.#given = given;
    this.#context = context;
  }

  /** Returns an option's expanded value, or "" if it is absent. */
  text(name: string): string {
    return this.#context.stage.expand(this.#given[name] ?? "", this.#context.line);
  }

  /** Returns a boolean option, or undefined if it is absent. An option without a value is true. */
  flag(name: string): boolean | undefined {
    if (this.#given[name] === undefined) return undefined;
    const value = this.text(name).toLowerCase();
    return ["", "true", "t", "1"].includes(value) ||
      (["false", "f", "0"].includes(value) ? false : this.#refuse(name, "true or false"));
  }

  isReadOnly(byDefault: boolean): boolean {
    return this.flag("ro") ?? !(this.flag("rw") ?? !byDefault);
  }

  /** Returns the absolute mount target. It defaults to the working directory, and is relative to it. */
  target(): string {
    const target = absolutePath(this.text("target"), workingDirectoryOf(this.#context.stage.config));
    return target === "/" ? this.#refuse("target", "a path below /") : target;
  }

  attributes(defaultMode: number): Attributes {
    const id = (name: string) =>
      /^\d{0,9}$/.test(this.text(name)) ? Number(this.text(name)) : this.#refuse(name, "a number");
    const mode = this.text("mode");
    if (!/^0*[0-7]{0,4}$/.test(mode)) this.#refuse("mode", "octal, such as 0644");
    return { mode: mode === "" ? defaultMode : parseInt(mode, 8), uid: id("uid"), gid: id("gid") };
  }

  #refuse(name: string, wanted: string): never {
    throw new BuildError(this.#context.line, `RUN --mount: ${name}=${this.text(name)} must be ${wanted}`);
  }
}
