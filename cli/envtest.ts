import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { shellWord } from "../base/shell.ts";
import { type Assets, writeAssets } from "../cluster/compat/envtest/mod.ts";
import { type EnvtestMode, envtestModeEnvVar, envtestVersionEnvVar } from "../cluster/model/mod.ts";
import { nearestVersion } from "../cluster/options/mod.ts";
import { exitCode, findOnPath, onSignals, readTextIfPresent, requireUnix, usageError } from "../cluster/system/mod.ts";
import { ownProgram } from "../cluster/directory/mod.ts";
import { runInForeground } from "./foreground.ts";
import { print, printNote, printProgress, table } from "./output.ts";

interface EnvtestFlags {
  readonly mode: EnvtestMode;
  readonly kubernetesVersion: readonly string[] | undefined;
  readonly dir: string | undefined;
  readonly command: readonly string[];
}

interface SuiteResult {
  readonly code: number;
  readonly usedStandIn: boolean;
}

export async function envtest({ mode, kubernetesVersion, dir, command }: EnvtestFlags): Promise<number> {
  requireUnix("envtest");
  const [program, ...args] = command;
  const versions = [...new Set(kubernetesVersion?.map((each) => nearestVersion(each, printNote)))];
  if (program === undefined && versions.length > 1) throw usageError("A list of versions needs a command to run");
  if (program === undefined && dir === undefined) {
    throw usageError("envtest needs a command or --dir", {
      hint: "for example: deno task cluster envtest -- go test ./...",
    });
  }
  const directory = resolve(dir ?? await Deno.makeTempDir({ prefix: "sauropod-envtest-" }));
  try {
    const kubectl = await kubectlExpression(directory);
    using assets = await writeAssets(directory, {
      mode,
      version: versions[0],
      isSelfContained: dir !== undefined,
      kubectl,
    });
    if (program !== undefined) {
      const run = (version = "") =>
        runSuite(program, args, assets, {
          [envtestModeEnvVar]: mode,
          ...version && { [envtestVersionEnvVar]: version },
        });
      return versions.length > 1 ? await runOnEach(versions, run) : (await run(versions[0])).code;
    }
    print(Object.entries(assets.variables).map(([name, value]) => `export ${name}=${shellWord(value)}`).join("\n"));
    printNote(`Ignored flags and failed starts will be listed in ${assets.logFile}`);
    return exitCode.ok;
  } finally {
    if (dir === undefined) await Deno.remove(directory, { recursive: true }).catch(() => {});
  }
}

/** Runs the suite on each version, and prints a table. @returns the exit code of the first run that failed, or 0 */
async function runOnEach(versions: readonly string[], run: (version: string) => Promise<SuiteResult>): Promise<number> {
  const rows: string[][] = [];
  let firstFailure = 0;
  let isInterrupted = false;
  using _signals = onSignals(() => isInterrupted = true);
  for (const version of versions) {
    if (isInterrupted) {
      rows.push([version, "not run", "-"]);
      firstFailure ||= exitCode.interrupted;
      continue;
    }
    printProgress(`Kubernetes ${version}`);
    const startedAt = performance.now();
    const { code, usedStandIn } = await run(version);
    firstFailure ||= code;
    const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
    const success = usedStandIn ? "passed" : "not tested (no stand-in was started)";
    rows.push([version, code === 0 ? success : `failed (exit code ${code})`, `${seconds} s`]);
  }
  print(table(["KUBERNETES", "RESULT", "TIME"], rows));
  return firstFailure;
}

async function runSuite(
  program: string,
  args: readonly string[],
  assets: Assets,
  variables: Readonly<Record<string, string>>,
): Promise<SuiteResult> {
  const startsBefore = await readTextIfPresent(assets.startsFile);
  const before = await readTextIfPresent(assets.logFile) ?? "";
  const code = await runInForeground(program, args, { ...assets.variables, ...variables });
  const logged = (await readTextIfPresent(assets.logFile) ?? "").slice(before.length).split("\n").filter(Boolean);
  for (const line of new Set(logged)) printNote(`warning: ${line}`);
  const usedStandIn = await readTextIfPresent(assets.startsFile) !== startsBefore;
  if (!usedStandIn) {
    printNote(
      "warning: the command never started the stand-in for kube-apiserver, so nothing ran on Sauropod. " +
        "The suite may set DownloadBinaryAssets or fixed paths, or go test may have cached its result (add -count=1).",
    );
  }
  return { code, usedStandIn };
}

/** Returns a shell expression for kubectl's path. If it is not on the PATH, it is downloaded on first use. */
async function kubectlExpression(directory: string): Promise<string> {
  const installed = await findOnPath("kubectl");
  const isStandIn = installed !== null &&
    await Deno.realPath(installed) === await Deno.realPath(`${directory}/kubectl`).catch(() => null);
  if (installed !== null && !isStandIn) return shellWord(resolve(installed));
  const tools = JSON.stringify(pathToFileURL(ownProgram.file("cli/npm_tools.ts")).href);
  const script = `const tools = await import(${tools}); console.log(await tools.fetchedTool(tools.kubectlTool));`;
  const words = [ownProgram.deno, "eval", "--quiet", `--config=${ownProgram.file("deno.json")}`, script];
  return `"$(${words.map(shellWord).join(" ")})"`;
}
