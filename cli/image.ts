import { ImageError, type ImageMaker, type ImageStore, type StoredImage } from "../containers/mod.ts";
import { CliError, exitCode, failedError, usageError, writeUserFile } from "../cluster/system/mod.ts";
import { ensureHome } from "../cluster/directory/mod.ts";
import { openImageStore } from "../cluster/host/images/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { ok, print, printNote, progressLine, table } from "./output.ts";

/** Implements `cluster image`, which manages the per-user image store that all clusters share. */

type Output = "text" | "json";

/** Runs `work` on the image store, and turns errors that a user can act on into messages without a stack. */
export async function withImageStore<T>(work: (store: ImageStore & ImageMaker) => Promise<T>): Promise<T> {
  await ensureHome();
  try {
    return await work(await openImageStore(cliPlatform()));
  } catch (error) {
    if (!(error instanceof ImageError)) throw error;
    const code = error.kind === "notFound" ? exitCode.notReady : exitCode.failed;
    throw new CliError(error.kind === "invalidName" ? exitCode.usage : code, error.message, { cause: error });
  }
}

export async function load(file: string, tag: string | undefined): Promise<void> {
  await withImageStore(async (store) => {
    const images = await store.load(await openImageSource(file));
    if (tag !== undefined && images.length !== 1) {
      throw usageError(`${file} holds ${images.length} images: --tag is for one`);
    }
    for (const image of images) {
      const loaded = tag === undefined ? image : await store.tag(image.id, tag);
      ok(`Loaded ${nameOf(loaded)} (${size(loaded.sizeBytes)})`);
      print(loaded.id);
    }
  });
}

export async function openImageSource(
  file: string,
): Promise<ReadableStream<Uint8Array> | { readonly directory: string }> {
  if (file === "-") return Deno.stdin.readable;
  try {
    if ((await Deno.stat(file)).isDirectory) return { directory: await Deno.realPath(file) };
    return (await Deno.open(file)).readable;
  } catch (cause) {
    if (!(cause instanceof Deno.errors.NotFound)) throw cause;
    throw failedError(`There is no file ${file}`, { cause });
  }
}

export async function pull(name: string): Promise<void> {
  await withImageStore(async (store) => {
    const line = progressLine();
    const image = await store.pull(name, {
      onNote: printNote,
      onProgress: ({ doneBytes, totalBytes }) => line.show(`${name}: ${size(doneBytes)} of ${size(totalBytes)}`),
    }).finally(line.clear);
    ok(`Pulled ${name} (${size(image.sizeBytes)})`);
    print(image.id);
  });
}

export async function push(name: string): Promise<void> {
  await withImageStore(async (store) => {
    const line = progressLine();
    const digest = await store.push(name, {
      onNote: printNote,
      onProgress: ({ doneBytes, totalBytes }) => line.show(`${name}: ${size(doneBytes)} of ${size(totalBytes)}`),
    }).finally(line.clear);
    ok(`Pushed ${name}`);
    print(digest);
  });
}

export async function ls(output: Output, all: boolean): Promise<void> {
  const images = (await withImageStore((store) => store.list())).filter(({ names }) => all || names.length > 0);
  images.sort((a, b) => nameOf(a) < nameOf(b) ? -1 : 1);
  if (output === "json") return print(JSON.stringify(images, null, 2));
  // Print one row per name, as `docker images` does.
  const rows = images.flatMap((image) =>
    namesOf(image).map((name) => [name, short(image.id), size(image.sizeBytes), age(image.lastUsedAtMs)])
  );
  print(table(["IMAGE", "ID", "SIZE", "LAST USED"], rows));
}

export async function history(name: string, output: Output): Promise<void> {
  const steps = (await withImageStore((store) => store.history(name))).toReversed();
  if (output === "json") return print(JSON.stringify(steps, null, 2));
  const rows = steps.map(({ createdAtMs, createdBy, sizeBytes }) => [
    createdAtMs === 0 ? "" : age(createdAtMs),
    size(sizeBytes),
    createdBy.replace(/^\/bin\/sh -c (#\(nop\) +)?/, "").replaceAll(/\s+/g, " "),
  ]);
  print(table(["CREATED", "SIZE", "STEP"], rows));
}

export async function rm(names: readonly string[]): Promise<void> {
  await withImageStore((store) => store.remove(...names));
  for (const name of names) ok(`Removed ${name}`);
}

export async function save(file: string, names: readonly string[]): Promise<void> {
  await withImageStore(async (store) => {
    const archive = await store.save(names);
    if (file === "-") return await archive.pipeTo(Deno.stdout.writable);
    await writeUserFile(file, archive);
    ok(`Saved ${names.join(", ")} to ${file}`);
  });
}

export async function tag(image: string, name: string): Promise<void> {
  const tagged = await withImageStore((store) => store.tag(image, name));
  ok(`${short(tagged.id)} is ${name}`);
}

/** Returns the image's display names, without the docker.io prefix, and with digests only if it has no tag. */
function nameOf(image: StoredImage): string {
  return namesOf(image).join(", ");
}

function namesOf({ id, names }: StoredImage): string[] {
  const tags = names.filter((name) => !name.includes("@"));
  const displayNames = (tags.length > 0 ? tags : names).map((name) => name.replace(/^docker\.io\/(library\/)?/, ""));
  return displayNames.length === 0 ? [short(id)] : displayNames;
}

function short(id: string): string {
  return id.replace("sha256:", "").slice(0, 12);
}

function size(bytes: number): string {
  if (bytes < 1e3) return `${bytes} B`;
  if (bytes < 1e6) return `${(bytes / 1e3).toFixed(bytes < 1e4 ? 1 : 0)} kB`;
  return bytes < 1e9 ? `${(bytes / 1e6).toFixed(1)} MB` : `${(bytes / 1e9).toFixed(2)} GB`;
}

function age(atMs: number): string {
  const seconds = Math.max(0, (Date.now() - atMs) / 1000);
  if (seconds < 120) return `${Math.round(seconds)}s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)}m`;
  return seconds < 172_800 ? `${Math.round(seconds / 3600)}h` : `${Math.round(seconds / 86_400)}d`;
}
