import { readFileSync, realpathSync } from "node:fs";
import { delimiter, join } from "node:path";

/**
 * Returns the command that the user would type to run this again: `sauropod` if it is on the PATH, or else `npx` with
 * its original package argument, which may be a file or a repository.
 * @param directory this package's directory
 */
export function invocationCommand(directory: string, env: Readonly<Record<string, string | undefined>>): string {
  if (env["SAUROPOD_COMMAND"]) return env["SAUROPOD_COMMAND"];
  const [project, inside] = directory.split(/[\\/]node_modules[\\/]/);
  const asked = project === undefined || inside === undefined ? undefined : npxPackageArgument(project);
  if (asked !== undefined) return `npx ${/[\s"'$&|;<>()*?#]/.test(asked) ? `'${asked}'` : asked}`;
  return isOnPath(directory, env["PATH"] ?? "") ? "sauropod" : "npx sauropod";
}

function npxPackageArgument(project: string): string | undefined {
  try {
    const value: unknown = JSON.parse(readFileSync(join(project, "package.json"), "utf8"))._npx?.packages?.[0];
    return typeof value === "string" ? value : undefined;
  } catch {
    return undefined;
  }
}

function isOnPath(directory: string, path: string): boolean {
  return path.split(delimiter).some((each) => {
    // Directories that npm adds to the PATH of its scripts are not on the user's PATH.
    if (each === "" || each.includes("node_modules")) return false;
    try {
      return realpathSync(join(each, "sauropod")).startsWith(directory);
    } catch {
      return false;
    }
  });
}
