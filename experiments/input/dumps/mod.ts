/** Reads a dump in any layout: a List, `cluster-info dump`, a support bundle or a must-gather, also as an archive. */
import { basename, join } from "node:path";
import {
  listDirectory,
  mayExist,
  readStandardInputBytes,
  readUserBytes,
  usageError,
} from "../../../cluster/system/mod.ts";
import { someOf, standardInput } from "../../objects/objects.ts";
import { maxInputBytes } from "../limits.ts";
import { type FileListing, isManifestName, listTree, mentionsObjects, textOrNothing } from "../listing.ts";
import { renderChart } from "../render.ts";
import { isPackagedChart, joined, readSource, refuseUrl, renderedAt, skippedFiles } from "../sources.ts";
import type { Gap, ManifestOptions, SourceObjects } from "../types.ts";
import { decompressed, isArchive, listArchive } from "./archive.ts";
import { readDumpFile, readDumpText } from "./cluster_info.ts";
import { linkGaps, podGap } from "./gaps.ts";
import { findDump } from "./layouts.ts";
import { readTree } from "./tree.ts";

export type DumpSource =
  /** A file, an archive or a directory, or `-` for standard input. */
  | { readonly file: string }
  /** The text of a file that was already read. */
  | { readonly file: string; readonly text: string }
  /** The bytes of an archive that was already read. */
  | { readonly file: string; readonly archive: Uint8Array };

/** Manifests, kustomizations and charts are read too. @throws CliError */
export async function readDump(source: DumpSource, options: ManifestOptions): Promise<SourceObjects> {
  const { file: path } = source;
  if ("text" in source) return readDumpText(path, source.text);
  if ("archive" in source) return await readArchive(path, source.archive, options);
  refuseUrl(path);
  const isPiped = path === standardInput.path;
  const isDirectory = !isPiped && await listDirectory(path).catch(() => null) !== null;
  const isRendered = !/\.(tgz|tar\.gz)$/.test(path) && await renderedAt(path) !== null;
  if (isRendered || !isPiped && !await mayExist(path)) return await readSource({ path }, options);
  if (isDirectory) return await readDirectory(path, options);
  const file = isPiped ? standardInput.name : path;
  const bytes = isPiped ? await readStandardInputBytes(maxInputBytes) : await readUserBytes(path, maxInputBytes);
  if (await isArchive(file, bytes)) return await readArchive(file, bytes, options);
  return readDumpFile(file, await decompressed(file, bytes));
}

async function readDirectory(path: string, options: ManifestOptions): Promise<SourceObjects> {
  const listing = await listTree(path);
  const dump = await findDump(listing);
  if (dump !== null) return await readTree(listing, dump, options);
  const read = await readSource({ path }, options, readDumpFile);
  const unread = options.recursive ? [] : await nestedFilesWithPods(listing);
  const text = `The pods in ${someOf(unread)} are not read, because they are in a subdirectory. -R reads them.`;
  const gaps = [...unread.length === 0 ? [] : [podGap(text)], ...linkGaps(await linksToPods(listing))];
  return gaps.length === 0 ? read : joined([onlyGaps(gaps), read], []);
}

function onlyGaps(gaps: readonly Gap[]): SourceObjects {
  return { objects: [], assumptions: [], finish: () => ({ assumptions: [], gaps }) };
}

/** A directory of manifests may have links for other purposes, so only those count that lead to a cluster's pods. */
async function linksToPods({ name, links }: FileListing): Promise<string[]> {
  const found: string[] = [];
  for (const link of links) {
    const { files } = await listTree(join(name, link));
    const behind = files.map((file) => ({ ...file, path: `${link}/${file.path}` }));
    if ((await nestedFilesWithPods({ files: behind })).length > 0) found.push(link);
  }
  return found;
}

async function nestedFilesWithPods({ files }: Pick<FileListing, "files">): Promise<string[]> {
  const found: string[] = [];
  for (const { path, read } of files.filter(({ path }) => /^[^.].*\//.test(path) && isManifestName(path))) {
    // A file that cannot be read, such as a dangling link, is not part of the input and must not refuse it.
    const text = await read().then(textOrNothing, () => "");
    if (/\bkind"?: *"?Pod(List)?\b/.test(text) && /\bnodeName"?:/.test(text)) found.push(path);
  }
  return found;
}

/** An archive without a known layout is read with all its directories, since nobody can name a part of it. */
async function readArchive(file: string, bytes: Uint8Array, options: ManifestOptions): Promise<SourceObjects> {
  const listing = await listArchive(file, bytes);
  const dump = await findDump({
    ...listing,
    files: listing.files.filter(({ path }) => !basename(path).startsWith(".")),
  });
  if (dump !== null) return await readTree(listing, dump, options);
  if (isPackagedChart(listing)) return await renderChart(file, options);
  const parts: SourceObjects[] = [];
  const skipped: string[] = [];
  for (const { path, read } of listing.files) {
    const content = await read();
    const isKept = content.length > 0 && !basename(path).startsWith(".");
    if (isKept && (!isManifestName(path) || mentionsObjects(content))) {
      parts.push(readDumpFile(join(file, path), content));
    } else skipped.push(path);
  }
  if (parts.length > 0) return joined([...parts, onlyGaps(linkGaps(listing.links))], skippedFiles(file, skipped));
  throw usageError(`Cannot use ${file}: it is a tar archive without Kubernetes objects`, {
    hint: "if it holds a table, unpack it and give the table",
  });
}
