/** Implements `examples`. */
import { join, resolve, sep } from "node:path";
import {
  chownToSudoCaller,
  failedError,
  isSystemError,
  makeCallersDirectory,
  productDirectory,
  systemFailure,
  usageError,
} from "../cluster/system/mod.ts";
import { ok, print, printNote } from "./output.ts";
import { escapeForTerminal } from "../base/printable.ts";

/** The paths of a copy, by what happened to them. */
export interface CopiedExamples {
  readonly written: string[];
  /** These files were there already, with the example's content. */
  readonly identical: string[];
  /** These paths hold something else, which was left as it is. */
  readonly kept: { readonly path: string; readonly reason: string }[];
}

export async function examples(directory: string): Promise<void> {
  const product = productDirectory();
  const { written, identical, kept } = await copyExamples(product, directory);
  const unchanged = identical.length === 0 ? "" : `, and kept ${countFiles(identical.length)} that it already had`;
  ok(`wrote ${countFiles(written.length)} to ${escapeForTerminal(directory)}${unchanged}`);
  for (const { path, reason } of kept) printNote(`kept ${escapeForTerminal(path)}, which ${reason}`);
  print(`The manual is in ${join(product, "docs")}, and ${join(product, "docs/README.md")} lists its pages.`);
}

function countFiles(count: number): string {
  return count === 1 ? "1 file" : `${count} files`;
}

/**
 * Copies the examples that `target` lacks. It replaces nothing, and follows no symbolic link below `target`.
 * @param product the directory that holds examples/ and docs/
 * @throws CliError if a file cannot be written; what was written before stays, and a second run adds the rest
 */
export async function copyExamples(product: string, target: string): Promise<CopiedExamples> {
  const source = join(product, "examples");
  const copied: CopiedExamples = { written: [], identical: [], kept: [] };

  async function copyDirectory(from: string, to: string): Promise<void> {
    const entries = await Array.fromAsync(Deno.readDir(from));
    for (const { name, isDirectory } of entries.sort((a, b) => a.name < b.name ? -1 : 1)) {
      await (isDirectory ? copySubdirectory : copyFile)(join(from, name), join(to, name));
    }
  }

  async function copySubdirectory(from: string, path: string): Promise<void> {
    if (await createUnlessPresent(() => Deno.mkdir(path))) await chownToSudoCaller(path);
    const present = await Deno.lstat(path);
    if (present.isDirectory) return await copyDirectory(from, path);
    const kind = present.isSymlink ? "a symbolic link" : "not a directory";
    copied.kept.push({ path, reason: `is ${kind}, so the examples below it were not written` });
  }

  async function copyFile(from: string, path: string): Promise<void> {
    const original = await Deno.readTextFile(from);
    const text = from === join(source, "README.md") ? withLinksToManual(original, product) : original;
    if (await createUnlessPresent(() => writeNewFile(path, text))) return void copied.written.push(path);
    const reason = await differenceOf(path, text);
    if (reason === null) copied.identical.push(path);
    else copied.kept.push({ path, reason });
  }

  if (!(await Deno.stat(source).catch(() => null))?.isDirectory) {
    throw failedError(`This installation has no examples: ${source} is missing`, { hint: "install the package again" });
  }
  // The copy would be read while it is written, and so would contain itself without end.
  if (resolve(target).startsWith(source + sep)) throw usageError(`${target} is inside the examples themselves`);
  try {
    await makeCallersDirectory(resolve(target));
    if (!(await Deno.stat(target)).isDirectory) throw usageError(`${target} is not a directory`, { hint: otherTarget });
    await copyDirectory(source, target);
  } catch (cause) {
    if (!isSystemError(cause)) throw cause;
    const { reason, path } = systemFailure(cause);
    throw failedError(`Cannot write ${path || target}: ${reason}`, { cause, hint: otherTarget });
  }
  return copied;
}

const otherTarget = "deno task cluster examples DIRECTORY writes them elsewhere";

/** The copy has no docs/ beside it, so its links must name the installed manual. */
function withLinksToManual(markdown: string, product: string): string {
  const escaped = encodeURI(product.replaceAll(sep, "/")).replace(/[()#?]/g, (each) => {
    return `%${each.charCodeAt(0).toString(16)}`;
  });
  return markdown.replaceAll("](../docs/", () => `](${escaped}/docs/`);
}

/** @return false if the path was taken */
async function createUnlessPresent(create: () => Promise<void>): Promise<boolean> {
  try {
    await create();
    return true;
  } catch (error) {
    if (error instanceof Deno.errors.AlreadyExists) return false;
    throw error;
  }
}

/** O_EXCL refuses any existing path, even a dangling symbolic link, and leaves no gap between a check and the write. */
async function writeNewFile(path: string, text: string): Promise<void> {
  const file = await Deno.open(path, { write: true, createNew: true });
  try {
    await new Blob([text]).stream().pipeTo(file.writable);
  } catch (error) {
    // A later run would keep half a file as the user's own.
    await Deno.remove(path).catch(() => {});
    throw error;
  }
  await chownToSudoCaller(path);
}

/** Says how an existing path differs from a file with this text, or returns null if it does not. */
async function differenceOf(path: string, text: string): Promise<string | null> {
  const present = await Deno.lstat(path);
  if (present.isSymlink) return "is a symbolic link";
  if (!present.isFile) return "is not a regular file";
  const isSame = present.size === new Blob([text]).size && await Deno.readTextFile(path).catch(() => null) === text;
  return isSame ? null : "differs from the example";
}
