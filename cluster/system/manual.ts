/** Locates the manual and the examples, to which messages refer by their paths in the repository. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { isCompiled, programFile } from "../../platform/program/mod.ts";
import { cliInvocation, withOwnCommand } from "./own_name.ts";
import { CliError } from "./errors.ts";

/** Returns the directory that holds README.md, docs/ and examples/: the checkout, or the parent of the package's dist/. */
export function productDirectory(): string {
  return resolve(programFile(""), isCompiled() ? ".." : ".");
}

/** Replaces each `docs/PAGE.md` in a message by that page's absolute path, if `directory` has the page. */
export function withManualPaths(text: string, directory: string): string {
  return text.replace(/(?<=^|[\s(])docs\/[a-z-]+\.md\b/g, (page) => {
    const path = join(directory, page);
    return existsSync(path) ? path : page;
  });
}

/** Rewrites the commands and pages that our own advice names, so that they exist for a user of the npm package. */
export function forInstalledUser(advice: string): string {
  return isCompiled() ? withManualPaths(withOwnCommand(advice, cliInvocation()), productDirectory()) : advice;
}

CliError.adaptHint = forInstalledUser;
