import { fileURLToPath } from "node:url";
import { deno } from "./vendor.ts";

/**
 * Returns declaration files by path for `roots` and the modules that they reference. Isolated declarations take seconds
 * instead of a full check's minute, but need explicit types on exports.
 * @param directory the directory that all paths are relative to
 * @throws {Error} if an export of `roots` has an inferred type
 */
export async function declarationsOf(roots: readonly string[], directory: string): Promise<Map<string, string>> {
  // TypeScript has a project of its own, so that users who only run a cluster need not download it.
  const project = fileURLToPath(new URL("declarations", import.meta.url));
  const flags = ["--allow-all", "--quiet", `--config=${project}/deno.json`];
  return new Map(JSON.parse(await deno(directory, "run", ...flags, `${project}/main.ts`, ...roots)));
}
