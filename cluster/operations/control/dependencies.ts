import { errorMessage } from "../../../base/errors.ts";
import { isCompiled } from "../../../platform/program/mod.ts";
import { fetchApiTypingsInBackground, makeBundle, type Program } from "../../directory/mod.ts";
import { downloadTimeoutMs, failedError, runWithTimeout } from "../../system/mod.ts";
import { componentKinds, entryModuleName } from "../../model/mod.ts";

/**
 * Bundles or caches the npm dependencies once, so that twenty processes do not each try. Repeating it is cheap.
 * @param report receives a line for each step that had something to do. Without it, a failure to bundle is
 * written to the standard error.
 */
export async function fetchDependencies(program: Program, report?: (line: string) => void): Promise<void> {
  // Sauropod's npm package already contains its dependencies.
  if (isCompiled()) return;
  fetchApiTypingsInBackground();
  try {
    if (await makeBundle(program, report)) return;
  } catch (error) {
    const warn = report ?? console.error;
    warn(`Cannot bundle the components, so they start slower and need more memory: ${errorMessage(error)}`);
  }
  const { code, stderr } = await runWithTimeout("npm packages to be downloaded", downloadTimeoutMs, program.deno, {
    args: [
      "cache",
      "--quiet",
      `--config=${program.file("deno.json")}`,
      program.file("cluster/entry/supervisor.ts"),
      program.file("cluster/entry/shared.ts"),
      ...componentKinds.map((kind) => program.file(`cluster/entry/${entryModuleName(kind)}.ts`)),
    ],
    stdin: "null",
    stdout: "null",
    stderr: "piped",
  });
  if (code !== 0) {
    throw failedError(`Cannot fetch the dependencies:\n${new TextDecoder().decode(stderr).trim()}`, {
      hint: "the npm registry must be reachable the first time",
    });
  }
}
