/** Outside programs that tests need. A missing one skips the test, with the reason in its name, and is an error in CI. */

/** `.ci/install` does not install these, so their tests are skipped in CI too. */
const optional: readonly string[] = ["pwsh", "csi-snapshotter"];

/** The path of a program on the PATH. An absolute path is returned if that file exists. */
export function findTool(tool: string): string | null {
  const directories = (Deno.env.get("PATH") ?? "").split(":");
  const paths = tool.startsWith("/") ? [tool] : directories.map((directory) => `${directory}/${tool}`);
  return paths.find((path) => {
    try {
      return Deno.statSync(path).isFile;
    } catch {
      return false;
    }
  }) ?? null;
}

/** Returns the reason to skip a test, or null if all tools are installed. @throws in CI if one is missing */
export function requires(...tools: readonly string[]): string | null {
  const missing = tools.filter((tool) => findTool(tool) === null);
  if (missing.length === 0) return null;
  const reason = `${missing.join(", ")} not found`;
  if (missing.every((tool) => optional.includes(tool))) return reason;
  if (Deno.env.get("CI") === "true") throw new Error(`${reason}: CI must run this test, see .ci/install`);
  return `${reason}; .ci/install installs the tools of the tests`;
}

/** Returns the `name` and `ignore` options for a test that is skipped unless `reason` is null. */
export function skipIf(reason: string | null, name: string): { name: string; ignore: boolean } {
  return { name: reason === null ? name : `${name} (skipped: ${reason})`, ignore: reason !== null };
}
