import { errorMessage } from "../../../base/errors.ts";
import { shellWord } from "../../../base/shell.ts";
import { isCompiled } from "../../../platform/program/mod.ts";
import { buildIdFile, copyDirectory, linkOrCopy, lockEnvtestBundle, ownProgram } from "../../directory/mod.ts";
import { syncTree, usageError } from "../../system/mod.ts";
import { engineFlags, type EnvtestMode, envtestModeEnvVar, envtestVersionEnvVar } from "../../model/mod.ts";

/** The second line of every generated script. A file without it is never overwritten. */
const marker = "# Written by sauropod envtest.";
const programs = ["etcd", "kube-apiserver", "kubectl"] as const;

export interface AssetOptions {
  readonly mode: EnvtestMode;
  /** The version that the stand-ins run if the environment names none. */
  readonly version?: string | undefined;
  /** Copies the program into the directory, so that it does not depend on npm's cache or a checkout's bundle. */
  readonly isSelfContained: boolean;
  /** A shell expression for the path of kubectl. */
  readonly kubectl: string;
}

/** A directory of stand-in executables. Unless self-contained, it is usable only until this is disposed. */
export interface Assets extends Disposable {
  readonly variables: Readonly<Record<string, string>>;
  /** Where the stand-ins report ignored flags and failed starts. */
  readonly logFile: string;
  /** Grows by a byte whenever the stand-in for kube-apiserver is started. */
  readonly startsFile: string;
}

/** Writes `etcd`, `kube-apiserver` and `kubectl` into `directory`, an absolute path. @throws CliError */
export async function writeAssets(directory: string, options: AssetOptions): Promise<Assets> {
  for (const name of programs) await requireGeneratedFile(`${directory}/${name}`);
  await Deno.mkdir(directory, { recursive: true });
  const bundleLock = await lockEnvtestBundle(ownProgram).catch((error) => {
    console.error(`Cannot bundle the stand-ins, so they start slower and need this checkout: ${errorMessage(error)}`);
    return null;
  });
  let deno = ownProgram.deno;
  let bundle = bundleLock?.directory;
  if (options.isSelfContained && bundle !== undefined) {
    ({ deno, bundle } = await copyProgram(bundle, `${directory}/.sauropod`));
  }
  function commandOf(name: string): string {
    const entry = name === "etcd" ? "envtest_etcd" : "envtest";
    const module = bundle === undefined
      ? [`--config=${ownProgram.file("deno.json")}`, ownProgram.file(`cluster/entry/${entry}.ts`)]
      : ["--no-config", `${bundle}/${entry}.js`];
    return [deno, "run", "--allow-all", "--quiet", "--no-check", "--no-lock", engineFlags, ...module, name].map(
      shellWord,
    ).join(" ");
  }
  // Pin these variables, because suites change HOME and Deno would not find its cache.
  const cache = ["HOME", "XDG_CACHE_HOME", "DENO_DIR"].map((name) => {
    const value = Deno.env.get(name);
    return value === undefined ? `unset ${name}` : `export ${name}=${shellWord(value)}`;
  });
  const logFile = `${directory}/warnings.log`;
  const startsFile = `${directory}/.starts`;
  for (const name of programs) {
    const lines = name === "kubectl" ? [`exec ${options.kubectl} "$@"`] : [
      // The help lists no flags, because envtest passes some flags only if the help mentions them.
      `case "$1" in -h | --help | --version) echo "Sauropod's stand-in for ${name}"; exit 0 ;; esac`,
      ...name === "kube-apiserver" ? [`{ echo >>${shellWord(startsFile)}; } 2>/dev/null`] : [],
      ...cache,
      ...options.version === undefined
        ? []
        : [`export ${envtestVersionEnvVar}="\${${envtestVersionEnvVar}:-${options.version}}"`],
      `DENO_NO_UPDATE_CHECK=1 exec ${commandOf(name)} "$PPID" "\${${envtestModeEnvVar}:-${options.mode}}" ` +
      `${shellWord(logFile)} "$@"`,
    ];
    // Write and rename, because a suite may be running the old script.
    const tempPath = `${directory}/.${name}.${Deno.pid}`;
    await Deno.writeTextFile(tempPath, ["#!/bin/sh", marker, ...lines, ""].join("\n"), { mode: 0o755 });
    await Deno.rename(tempPath, `${directory}/${name}`);
  }
  return {
    logFile,
    startsFile,
    variables: {
      KUBEBUILDER_ASSETS: directory,
      // Kubebuilder's Makefile overwrites KUBEBUILDER_ASSETS. TEST_ASSET_* take precedence over it, and ENVTEST_USE_ENV
      // makes setup-envtest keep it.
      TEST_ASSET_ETCD: `${directory}/etcd`,
      TEST_ASSET_KUBE_APISERVER: `${directory}/kube-apiserver`,
      TEST_ASSET_KUBECTL: `${directory}/kubectl`,
      ENVTEST_USE_ENV: "true",
    },
    [Symbol.dispose]: () => bundleLock?.[Symbol.dispose](),
  };
}

async function requireGeneratedFile(path: string): Promise<void> {
  const info = await Deno.lstat(path).catch(() => null);
  if (info === null || info.isFile && info.size < 65_536 && (await Deno.readTextFile(path)).includes(marker)) return;
  throw usageError(`${path} exists and was not written by this command`, {
    hint: "choose a directory of its own; nothing was changed",
  });
}

/** Each build gets its own subdirectory, so that running stand-ins keep their files. */
async function copyProgram(source: string, parent: string): Promise<{ deno: string; bundle: string }> {
  const build = isCompiled()
    ? (await Deno.readTextFile(ownProgram.file(buildIdFile))).trim()
    : source.split("/").at(-1);
  const bundle = `${parent}/${build}`;
  if (await Deno.stat(bundle).catch(() => null) === null) {
    const unfinished = `${bundle}.${Deno.pid}`;
    try {
      await copyDirectory(source, unfinished);
      if (isCompiled()) await linkOrCopy(ownProgram.deno, `${unfinished}/deno`);
      await syncTree(unfinished);
      // A concurrent command may have created the bundle first.
      await Deno.rename(unfinished, bundle).catch(() => Deno.stat(bundle));
    } finally {
      await Deno.remove(unfinished, { recursive: true }).catch(() => {});
    }
  }
  return { deno: isCompiled() ? `${bundle}/deno` : ownProgram.deno, bundle };
}
