import { encodeTarName } from "../../images/tar/writer.ts";
import { BuildError } from "../errors.ts";
import { compilePattern, hasWildcard, type Matcher } from "./patterns.ts";
import { join, normalizedParts, type SourceFiles } from "./source.ts";

interface Rule {
  readonly matches: Matcher;
  /** True for `!pattern`, which re-includes files. */
  readonly isException: boolean;
  /** The path components before the first wildcard. */
  readonly fixed: readonly string[];
}

/** The rules of a .dockerignore, which hide files from a build. The last rule that matches decides. */
export class IgnoreRules {
  readonly #rules: readonly Rule[];

  /** @throws {BuildError} */
  constructor(text: string, name = ".dockerignore") {
    this.#rules = text.replace(/^\ufeff/, "").split("\n").flatMap((line, index) => {
      const trimmed = line.trim();
      if (trimmed === "" || trimmed.startsWith("#")) return [];
      const isException = trimmed.startsWith("!");
      const parts = normalizedParts(isException ? trimmed.slice(1).trim() : trimmed);
      if (parts.length === 0) return [];
      const matches = compilePattern(encodeTarName(parts.join("/")), { deep: true });
      if (matches === null) throw new BuildError(0, `${name}, line ${index + 1}: ${trimmed}: a ] is missing`);
      const wildcardIndex = parts.findIndex(hasWildcard);
      return [{
        matches,
        isException,
        fixed: parts.slice(0, wildcardIndex < 0 ? undefined : wildcardIndex).map(encodeTarName),
      }];
    });
  }

  /** Returns whether a path is ignored. A pattern that matches a directory also matches its contents. */
  has(path: string): boolean {
    if (this.#rules.length === 0) return false;
    let isIgnored = false;
    const parts = path.split("/");
    const paths = parts.map((_, index) => parts.slice(0, index + 1).join("/"));
    for (const { matches, isException } of this.#rules) {
      if (isIgnored === isException && paths.some(matches)) isIgnored = !isException;
    }
    return isIgnored;
  }

  /** Returns whether a `!pattern` rule could re-include something inside an ignored directory. */
  mayHoldExceptions(path: string): boolean {
    const parts = path.split("/");
    return this.#rules.some(({ isException, fixed }) => {
      return isException && fixed.every((part, index) => parts[index] === undefined || parts[index] === part);
    });
  }
}

/** @param base the directory to which the rules are relative; only the files below it may be asked for */
export function withoutIgnored(ignored: IgnoreRules, files: SourceFiles, base = ""): SourceFiles {
  const isVisible = (path: string): boolean => {
    const relative = base === "" ? path : path.slice(base.length + 1);
    if (relative === "" || !ignored.has(relative)) return true;
    if (!ignored.mayHoldExceptions(relative) || files.stat(path)?.kind !== "directory") return false;
    return files.list(path).some((name) => isVisible(join(path, name)));
  };
  return {
    stat: (path) => isVisible(path) ? files.stat(path) : null,
    list: (path) => files.list(path).filter((name) => isVisible(join(path, name))),
    readLink: (path) => files.readLink(path),
    readExtended: (path) => files.readExtended(path),
    read: (path, offset, length) => files.read(path, offset, length),
  };
}
