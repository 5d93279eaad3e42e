import type { Disk } from "../../platform/mod.ts";
import type { BuiltLayer } from "../images/maker.ts";
import { endOfArchive } from "../images/tar/writer.ts";
import { utf8 } from "../../base/bytes.ts";
import { absolutePath, workingDirectoryOf } from "./config.ts";
import { parseHeredocMarker, withoutLeadingTabs } from "./dockerfile/statements.ts";
import type { Command, Instruction } from "./dockerfile/types.ts";
import { BuildError } from "./errors.ts";
import { resolvedPathOf } from "./files/source.ts";
import { changedLayerItems } from "./layers/changes.ts";
import { encodeItems } from "./layers/item.ts";
import { type CommandDeps, type CommandSpec, runCommand } from "./run.ts";
import { type MountContext, type PreparedMount, prepareMount } from "./run_mounts.ts";
import type { BuildContext, StageState } from "./stage.ts";
import { runtimeMountedPaths } from "./written.ts";

type Run = Instruction & { readonly kind: "run" };

export interface BuildHost extends CommandDeps {
  readonly directory: string;
}

/** Where a heredoc script with a shebang line is mounted in the container. */
const scriptPath = "/dev/script";

export async function executeRunStep(
  buildContext: BuildContext,
  stage: StageState,
  instruction: Run,
  machine: BuildHost,
  filesOf: MountContext["filesOf"],
  signal: AbortSignal | undefined,
): Promise<"cached" | "made"> {
  const { line, text, isAlone } = instruction;
  const { disk } = machine;
  const context = { buildContext, stage, line, disk, cachesDirectory: `${machine.directory}/caches`, filesOf };
  const mounts: PreparedMount[] = [];
  for (const mount of instruction.mounts) mounts.push(await prepareMount(mount, context));
  const { command, script } = commandOf(instruction);
  const argv = stage.argv(command);
  const user = String(stage.config.User ?? "");
  const cwd = absolutePath(workingDirectoryOf(stage.config), "/");
  const key = ["run", argv, script, [...stage.variables], user, cwd, mounts.map(({ key }) => key), isAlone];
  async function run(): Promise<BuiltLayer | null> {
    const directory = `${buildContext.parts.scratch}/run-${line}-${stage.plan.layers.length}`;
    await disk.mkdir(directory);
    const extra: CommandSpec["mounts"][number][] = [];
    for (const [i, { create }] of mounts.entries()) if (create) extra.push(await create(`${directory}/mount-${i}`));
    extra.sort((a, b) => a.target.length - b.target.length); // Mounts may be nested, so parents come first.
    if (script !== null) {
      await disk.writeFileAtomic(`${directory}/script`, utf8(script), { isProgram: true });
      await disk.setMode(`${directory}/script`, 0o755);
      extra.push({ source: `${directory}/script`, target: scriptPath, isFile: true });
    }
    const files = stage.files();
    const spec: CommandSpec = {
      line,
      directory,
      argv,
      env: Object.assign(stage.environment(), ...mounts.map(({ env }) => env)),
      cwd,
      user,
      layers: await layersOf(buildContext, stage, disk),
      mounts: extra,
      isAlone,
      signal,
    };
    const code = await runCommand(machine, spec);
    if (code !== 0) throw new BuildError(line, `${text.split("\n")[0]}: exited with ${code}`);
    const mounted = new Set(
      [...runtimeMountedPaths, ...extra.map(({ target }) => target)].map((path) => resolvedPathOf(files, path)),
    );
    const upper = buildContext.archives.openTree(`${directory}/upper`);
    try {
      const changes = changedLayerItems(upper, files, mounted);
      const first = changes.next();
      if (first.done) return null;
      const pieces = function* () {
        yield* encodeItems([first.value], buildContext.latest);
        yield* encodeItems(changes, buildContext.latest);
        yield endOfArchive;
      };
      return await buildContext.parts.addLayer(pieces(), stage.plan.layers);
    } finally {
      upper.close();
      await disk.remove(directory, { recursive: true });
    }
  }
  return await stage.step(
    text,
    key,
    () => withCaches(context, mounts.flatMap(({ cache }) => cache ?? []), run, signal),
  );
}

/** Returns the stage's layers, or one empty layer, because overlayfs needs a lower directory. */
async function layersOf(buildContext: BuildContext, stage: StageState, disk: Disk): Promise<CommandSpec["layers"]> {
  const layers = stage.layers();
  if (layers.length > 0) return layers;
  const directory = `${buildContext.parts.scratch}/nothing`;
  await disk.mkdir(directory);
  return [{ directory, tree: buildContext.openLayer(directory) }];
}

/** Runs `work` with the locks of its cache mounts. As in BuildKit, a build without the cache begins with empty ones. */
async function withCaches<T>(
  { buildContext: { parts, noCache, emptiedCaches }, disk, cachesDirectory }: MountContext,
  caches: readonly NonNullable<PreparedMount["cache"]>[],
  work: () => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  for (const { name } of caches) {
    if (!noCache || emptiedCaches.has(name)) continue;
    emptiedCaches.add(name);
    await parts.exclusive(`use-${name}`, () => disk.remove(`${cachesDirectory}/${name}`, { recursive: true }), signal);
  }
  // The locks are acquired in sorted order, so that two builds cannot deadlock.
  const locked = new Set(caches.filter(({ isLocked }) => isLocked).map(({ name }) => name));
  return await [...new Set(caches.map(({ name }) => name))].sort().reduceRight((inner, name) => {
    const use = () => parts.shared(`use-${name}`, inner, signal);
    return locked.has(name) ? () => parts.exclusive(`cache-${name}`, use, signal) : use;
  }, work)();
}

/** Returns the command to run. A lone heredoc is the script; otherwise heredocs are passed on to the shell. */
function commandOf({ command, heredocs }: Run): { readonly command: Command; readonly script: string | null } {
  const [first] = heredocs;
  if (command.kind === "exec" || first === undefined) return { command, script: null };
  if (parseHeredocMarker(command.text) === null) {
    const text = [command.text, ...heredocs.map(({ content, name }) => `${content}${name}`)].join("\n");
    return { command: { kind: "shell", text }, script: null };
  }
  const content = first.chomp ? withoutLeadingTabs(first.content) : first.content;
  if (content.startsWith("#!")) return { command: { kind: "exec", argv: [scriptPath] }, script: content };
  return { command: { kind: "shell", text: content }, script: null };
}
