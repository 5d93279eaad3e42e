import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { shellWord } from "../base/shell.ts";
import { type Assets, writeAssets } from "../cluster/compat/envtest/mod.ts";
import { type EnvtestMode, envtestModeEnvVar } from "../cluster/model/mod.ts";
import { exitCode, findOnPath, readTextIfPresent, requireUnix, usageError } from "../cluster/system/mod.ts";
import { ownProgram } from "../cluster/directory/mod.ts";
import { runInForeground } from "./foreground.ts";
import { print, printNote } from "./output.ts";

interface EnvtestFlags {
  readonly mode: EnvtestMode;
  readonly dir: string | undefined;
  readonly command: readonly string[];
}

export async function envtest({ mode, dir, command: [program, ...args] }: EnvtestFlags): Promise<number> {
  requireUnix("envtest");
  if (program === undefined && dir === undefined) {
    throw usageError("envtest needs a command or --dir", {
      hint: "for example: deno task cluster envtest -- go test ./...",
    });
  }
  const directory = resolve(dir ?? await Deno.makeTempDir({ prefix: "sauropod-envtest-" }));
  try {
    const kubectl = await kubectlExpression(directory);
    using assets = await writeAssets(directory, { mode, isSelfContained: dir !== undefined, kubectl });
    if (program !== undefined) return await runSuite(program, args, assets, mode);
    print(Object.entries(assets.variables).map(([name, value]) => `export ${name}=${shellWord(value)}`).join("\n"));
    printNote(`Ignored flags and failed starts will be listed in ${assets.logFile}`);
    return exitCode.ok;
  } finally {
    if (dir === undefined) await Deno.remove(directory, { recursive: true }).catch(() => {});
  }
}

async function runSuite(program: string, args: readonly string[], assets: Assets, mode: EnvtestMode): Promise<number> {
  const before = await readTextIfPresent(assets.logFile) ?? "";
  const code = await runInForeground(program, args, { ...assets.variables, [envtestModeEnvVar]: mode });
  const logged = (await readTextIfPresent(assets.logFile) ?? "").slice(before.length).split("\n").filter(Boolean);
  for (const line of new Set(logged)) printNote(`warning: ${line}`);
  return code;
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
