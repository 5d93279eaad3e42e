import { utf8 } from "../../base/bytes.ts";
import { archives } from "../../platform/deno/archives.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { digestOf } from "./digest.ts";
import type { ImageMaker } from "./maker.ts";
import type { RegistrySettings } from "./remote/open.ts";
import { createImageStore, type ImageStoreOptions } from "./store.ts";
import { encodeEntry, encodeTarName, endOfArchive, entryWithDefaults } from "./tar/writer.ts";
import type { TarEntry } from "./tar/types.ts";
import type { ImageStore } from "./types.ts";
import { concatBytes } from "../../base/bytes.ts";

export type TestFile = Partial<TarEntry> & { readonly path: string; readonly text?: string };

export function tarOf(files: readonly TestFile[]): Uint8Array<ArrayBuffer> {
  const parts: Uint8Array[] = [];
  for (const { text = "", path, kind = path.endsWith("/") ? "directory" : "file", ...rest } of files) {
    const content = utf8(text);
    parts.push(encodeEntry(entryWithDefaults({ path: encodeTarName(path), kind, sizeBytes: content.length, ...rest })));
    parts.push(content, new Uint8Array((512 - content.length % 512) % 512));
  }
  return concatBytes([...parts, endOfArchive]);
}

export function digestOfBytes(bytes: Uint8Array): string {
  const hash = archives.sha256();
  hash.update(bytes);
  return digestOf(hash);
}

export interface TestImage {
  readonly name: string;
  readonly layers: readonly Uint8Array[];
  readonly config?: Readonly<Record<string, unknown>>;
  readonly architecture?: string;
}

/** Builds an archive in the format of `docker save` before version 25. */
export function dockerArchive({ name, layers, config = {}, architecture }: TestImage): Uint8Array<ArrayBuffer> {
  const document = JSON.stringify({
    architecture: architecture ?? machine.architecture,
    os: "linux",
    config,
    rootfs: { type: "layers", diff_ids: layers.map(digestOfBytes) },
    history: layers.map((_, index) => ({ created: "2024-01-02T03:04:05Z", created_by: `step ${index}` })),
  });
  const paths = layers.map((_, index) => `${index}/layer.tar`);
  const files = layers.map((layer, index) => rawFile(paths[index] ?? "", layer));
  return concatBytes([
    ...files,
    rawFile("config.json", utf8(document)),
    rawFile("manifest.json", utf8(JSON.stringify([{ Config: "config.json", RepoTags: [name], Layers: paths }]))),
    endOfArchive,
  ]);
}

export function rawFile(path: string, content: Uint8Array): Uint8Array {
  const header = encodeEntry(entryWithDefaults({ path, kind: "file", sizeBytes: content.length }));
  return concatBytes([header, content, new Uint8Array((512 - content.length % 512) % 512)]);
}

export function streamOf(...parts: readonly Uint8Array[]): ReadableStream<Uint8Array> {
  return ReadableStream.from(parts);
}

export const machine = { os: "linux", architecture: Deno.build.arch === "aarch64" ? "arm64" : "amd64" } as const;

type OpenStore = (change?: Pick<ImageStoreOptions, "layers">) => Promise<ImageStore & ImageMaker>;

export async function withStore(
  body: (store: ImageStore & ImageMaker, directory: string, open: OpenStore) => Promise<void>,
  settings: Partial<RegistrySettings> = {},
): Promise<void> {
  const directory = await Deno.makeTempDir({ prefix: "images-" });
  const platform = createDenoPlatform({ component: "test", logLevel: "error", logSink: () => {} });
  const program = new URL("../../cluster/entry/unpack_layers.ts", import.meta.url).pathname;
  const { HOME = "/", DENO_DIR = `${HOME}/.cache/deno` } = Deno.env.toObject();
  const env = { HOME, DENO_DIR };
  const unpacker = { program: Deno.execPath(), args: ["run", "-A", "--quiet", "--no-check", program], env };
  const registries = { hosts: [`${directory}/certs.d`], dockerConfig: null, roots: null, ...settings };
  const open: OpenStore = (change = {}) =>
    createImageStore({ ...platform, archives }, { directory, machine, unpacker, registries, ...change });
  try {
    await body(await open(), directory, open);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}
