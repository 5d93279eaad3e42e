import { relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { repositoryRoot, sourceFiles } from "../files.ts";

export interface Selection {
  readonly files: readonly string[];
  /** The first path that was asked for and has no tests. */
  readonly unknownPath: string | undefined;
}

/** Returns a path that a user has typed, which may be absolute, relative to `root`. */
export function pathIn(root: string, path: string): string {
  return relative(root, resolve(root, path)) || ".";
}

export function isUnder(file: string, path: string): boolean {
  if (path === ".") return true;
  return `${file}/`.startsWith(path.replace(/^\.\//, "").replace(/\/?$/, "/"));
}

/** Returns the test files that the runner's arguments, `[--except PATH]... [PATH]...`, select. */
export function selectFiles(args: readonly string[]): Selection {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: { except: { type: "string", multiple: true, default: [] } },
  });
  const paths = positionals.map((path) => pathIn(repositoryRoot(), path));
  const all = sourceFiles(repositoryRoot()).filter((file) => file.endsWith("_test.ts"));
  // A path that is named explicitly overrides `--except`.
  const excluded = values.except.map((path) => pathIn(repositoryRoot(), path))
    .filter((folder) => !paths.some((path) => isUnder(path, folder)));
  return {
    files: all.filter((file) =>
      (paths.length === 0 || paths.some((path) => isUnder(file, path))) && !excluded.some((path) => isUnder(file, path))
    ),
    unknownPath: paths.find((path) => !all.some((file) => isUnder(file, path))),
  };
}
