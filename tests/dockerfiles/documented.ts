/** The kinds of difference from BuildKit that docs/images.md lists. The judge accepts no others. */

/** BuildKit refuses these builds, with such messages, and ours goes on. */
const leniencies: Readonly<Record<string, RegExp>> = {
  "a copy replaces a file by a directory, or the reverse, and follows a link to a directory":
    /cannot copy to non-directory|cannot replace to directory|mkdir .*: not a directory|lstat .*: not a directory/,
  "a wildcard skips missing directories and broken links":
    /lstat .*missing: no such file|"\/(src\/absolute|etc\/passwd)": not found/,
  "a name with blanks may be quoted": /"\\"with": unexpected end of statement/,
  "--from is only checked in a stage that is built": /invalid stage index|circular dependency/,
  "RUN may write to its copy of /etc/hosts": /-ec .*echo x >\/etc\/hosts.*exit code: 1/,
};

/** We refuse these builds, with such messages, and BuildKit goes on. */
const refusals: Readonly<Record<string, RegExp>> = {
  "a mistake in an ONBUILD instruction is refused at once": /ONBUILD COPY a.txt: COPY takes what to copy/,
};

/** Tells whether BuildKit's message is about a mistake that we must refuse too, although it matches a leniency. */
function isAboutMistake(message: string, built: readonly string[]): boolean {
  if (/invalid stage index/.test(message)) return built.some((line) => line.includes("--from=9 "));
  if (/circular dependency/.test(message)) return built.some((line) => line.includes("--from=final "));
  // A WORKDIR that meets a file has the same message as a copy that does.
  const [, path] = /(?:mkdir|lstat) (.*): not a directory/.exec(message) ?? [];
  return path !== undefined && built.some((line) => {
    const directory = /^workdir "?(.*?)"?$/i.exec(line)?.[1];
    return directory !== undefined && (`${directory}/`.startsWith(`${path}/`) || path.endsWith(`/${directory}`));
  });
}

/**
 * Returns the kind of difference if only one builder refuses a build, or undefined if that is not documented.
 * @param built the lines of the stages that the build needs
 */
export function kindOfRefusal(
  builder: "BuildKit" | "Sauropod",
  message: string,
  built: readonly string[],
): string | undefined {
  if (builder === "BuildKit" && isAboutMistake(message, built)) return undefined;
  const kinds = builder === "BuildKit" ? leniencies : refusals;
  return Object.keys(kinds).find((kind) => kinds[kind]?.test(message));
}

/** With these, our builder must give what BuildKit gives for the rewritten Dockerfile. */
const rewrites: Readonly<Record<string, (dockerfile: string) => string>> = {
  "--link is a plain copy": (dockerfile) => dockerfile.replaceAll("--link ", ""),
  "--exclude may name the source": (dockerfile) =>
    dockerfile.replaceAll("--exclude=src/lib src", "--exclude=lib src").replaceAll("--exclude=b.txt ?.txt", "a.txt"),
  "a hard link to an unchanged file of an earlier layer is kept": (dockerfile) =>
    dockerfile.replaceAll("ln /etc/motd", "touch -c /etc/motd && ln /etc/motd"),
  "the lines of a heredoc end without a carriage return": (dockerfile) =>
    dockerfile.includes("<<") ? dockerfile.replaceAll("\r\n", "\n") : dockerfile,
};

/** Returns the text that BuildKit should build as we build `original`, and the kinds of difference between the two. */
export function rewritten(original: string): { readonly text: string; readonly kinds: readonly string[] } {
  let text = original;
  const kinds: string[] = [];
  for (const [kind, rewrite] of Object.entries(rewrites)) {
    if (rewrite(text) !== text) kinds.push(kind);
    text = rewrite(text);
  }
  return { text, kinds };
}
