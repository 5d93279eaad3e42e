import { readFileSync, realpathSync } from "node:fs";
import { delimiter, join } from "node:path";

/**
 * The command that started this program, as its user would type it again: `sauropod` where it is installed, else `npx` and
 * what npx was given, which may be a file or a repository.
 * @param directory of this package's files
 */
export function startedAs(directory: string, env: Readonly<Record<string, string | undefined>>): string {
  if (env["SAUROPOD_COMMAND"]) return env["SAUROPOD_COMMAND"];
  const [project, inside] = directory.split(/[\\/]node_modules[\\/]/);
  const asked = project === undefined || inside === undefined ? undefined : askedOfNpx(project);
  if (asked !== undefined) return `npx ${/[\s"'$&|;<>()*?#]/.test(asked) ? `'${asked}'` : asked}`;
  return isOnPath(directory, env["PATH"] ?? "") ? "sauropod" : "npx sauropod";
}

/** npx writes down for what it made a project of its own. */
function askedOfNpx(project: string): string | undefined {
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
