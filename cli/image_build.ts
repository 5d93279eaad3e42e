import { utf8 } from "../base/bytes.ts";
import {
  CliError,
  decodeUserText,
  exitCode,
  failedError,
  onSignals,
  readBounded,
  readUserBytes,
  readUserFileIfPresent,
  usageError,
} from "../cluster/system/mod.ts";
import { BuildError, buildImage, type BuildReporter, createLauncher } from "../containers/mod.ts";
import { loadArchives } from "../platform/deno/mod.ts";
import { imageDirectory } from "../cluster/directory/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { withImageStore } from "./image.ts";
import { ok, print, printNote, printProgress, subprocessOutputWriter } from "./output.ts";

export interface BuildFlags {
  readonly tag: readonly string[] | undefined;
  readonly file: string | undefined;
  readonly buildArg: readonly string[] | undefined;
  readonly target: string | undefined;
  readonly secret?: readonly string[] | undefined;
  readonly platform?: string | undefined;
  readonly noCache: boolean;
}

export async function build(directory: string, flags: BuildFlags): Promise<void> {
  const root = await Deno.realPath(directory).catch((cause) => {
    throw usageError(`There is no directory ${directory}`, { cause });
  });
  const secrets = new Map(await Promise.all((flags.secret ?? []).map(readSecret)));
  const file = flags.file === "-" ? "standard input" : flags.file ?? `${root}/Dockerfile`;
  const dockerfile = flags.file === "-"
    ? decodeUserText(await readBounded(Deno.stdin.readable, file), file)
    : await readUserFileIfPresent(file);
  if (dockerfile === null) throw usageError(`There is no ${file}`, { hint: "give its path with --file PATH" });
  const ignore = await readUserFileIfPresent(`${file}.dockerignore`) ??
    await readUserFileIfPresent(`${root}/.dockerignore`);
  const interrupt = new AbortController();
  using _signals = onSignals(() => interrupt.abort(new CliError(exitCode.interrupted, "Interrupted")));
  const platform = cliPlatform();
  const processor = Deno.build.arch;
  const buildDirectory = `${imageDirectory()}/build`;
  try {
    await withImageStore(async (images) => {
      await platform.disk.mkdir(buildDirectory);
      const canRun = Deno.build.os === "linux" && Deno.uid() === 0;
      const launcher = createLauncher(platform, { directory: `${buildDirectory}/launcher`, processor });
      const image = await buildImage({
        ...platform,
        archives: await loadArchives(),
        images,
        platform: { os: "linux", architecture: processor === "aarch64" ? "arm64" : "amd64" },
        directory: buildDirectory,
        machine: canRun ? { timers: platform.timers, launcher, processor } : null,
        report: reportOf(),
      }, {
        directory: root,
        dockerfile,
        ignore: ignore ?? "",
        names: flags.tag ?? [],
        args: new Map((flags.buildArg ?? []).flatMap(parseBuildArg)),
        target: flags.target ?? "",
        noCache: flags.noCache,
        secrets,
        platform: flags.platform ?? "",
        signal: interrupt.signal,
      });
      ok(`Built ${flags.tag?.join(", ") ?? "an image without a name"}`);
      print(image.id);
    });
  } catch (error) {
    if (!(error instanceof BuildError)) throw error;
    throw failedError(error.line === 0 ? error.message : `${file}, ${error.message}`, { cause: error });
  }
}

/** As in Docker, a bare name takes its value from the environment, or keeps the Dockerfile's default. */
function parseBuildArg(text: string): [string, string][] {
  const at = text.indexOf("=");
  if (at >= 0) return [[text.slice(0, at), text.slice(at + 1)]];
  return isSet(text) ? [[text, Deno.env.get(text) ?? ""]] : [];
}

/** Parses `--secret` as Docker does: a bare id names an environment variable or, if that is unset, a file. */
async function readSecret(text: string): Promise<[string, Uint8Array]> {
  const { id = "", type, source, src = source, env, ...unknown } = Object.fromEntries(
    text.split(",").map((option) => [option.split("=", 1)[0] ?? "", option.slice(option.indexOf("=") + 1)]),
  );
  if (id === "" || Object.keys(unknown).length > 0 || ![undefined, "file", "env"].includes(type)) {
    throw usageError(`Invalid --secret ${text}`, { hint: "write id=NAME,src=FILE or id=NAME,env=VARIABLE" });
  }
  const variable = env ??
    (type === "env" ? src ?? id : type === undefined && src === undefined && isSet(id) ? id : null);
  if (variable === null) return [id, await readUserBytes(src ?? id)];
  if (isSet(variable)) return [id, utf8(Deno.env.get(variable) ?? "")];
  throw usageError(`Invalid --secret ${text}: the variable ${variable} is not set`);
}

function isSet(variable: string): boolean {
  return Object.hasOwn(Deno.env.toObject(), variable);
}

function reportOf(): BuildReporter {
  let startedAtMs = 0;
  return {
    step({ number, total, text }) {
      startedAtMs = performance.now();
      const [first = "", ...more] = text.split("\n");
      printProgress(`[${number}/${total}] ${first}${more.length > 0 ? " ..." : ""}`);
    },
    done(how) {
      const seconds = (performance.now() - startedAtMs) / 1000;
      if (how === "made") printNote(`${seconds.toFixed(1)} s`);
    },
    output: subprocessOutputWriter(),
    note: printNote,
  };
}
