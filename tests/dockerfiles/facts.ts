/** Describes an image by facts: lines about its configuration, and about each file. Times and history are left out. */
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { basename } from "node:path";
import { asRecord, isRecord } from "../../base/json.ts";
import { programPath } from "../../platform/deno/test_tools.ts";
import { compressedFiles } from "./context.ts";

/** Runs a program to its end. @throws with its standard error if it fails */
export async function run(program: string, ...args: readonly string[]): Promise<void> {
  const { success, stderr } = await new Deno.Command(program, { args: [...args], stdout: "null" }).output();
  if (!success) throw new Error(`${program}: ${new TextDecoder().decode(stderr)}`);
}

function isEmpty(value: unknown): boolean {
  return !value || typeof value === "object" && Object.keys(value).length === 0;
}

export function configFacts(document: unknown): string[] {
  // ArgsEscaped only has a meaning on Windows.
  const { ArgsEscaped: _, ...config } = asRecord(asRecord(document).config);
  const { author, os } = asRecord(document);
  return Object.entries({ ...config, author, os }).filter(([, value]) => !isEmpty(value)).flatMap(([key, value]) => {
    if (!isRecord(value)) return [`${key} ${JSON.stringify(value)}`];
    // Go leaves out the numbers that are zero.
    const entries = Object.entries(value).filter(([, inner]) => inner !== 0);
    return entries.map(([name, inner]) => `${key} ${name} ${JSON.stringify(inner)}`);
  });
}

function contentOf(path: string): string {
  const bytes = Deno.readFileSync(path);
  // Busybox differs between machines, and the compressed files between versions of zlib, so an intact copy gets a word.
  const isCopyOf = (original?: Uint8Array) => original !== undefined && Buffer.compare(bytes, original) === 0;
  if (bytes.length > 100_000 && isCopyOf(Deno.readFileSync(programPath("busybox")))) return "a program";
  if (isCopyOf(compressedFiles[basename(path)])) return "compressed";
  if (!bytes.includes(0)) return JSON.stringify(new TextDecoder().decode(bytes));
  return createHash("sha256").update(bytes).digest("hex").slice(0, 8);
}

export function fileFacts(root: string): string[] {
  const firstNames = new Map<number | null, string>();
  function* factsIn(directory: string): Generator<string> {
    for (const name of [...Deno.readDirSync(root + directory)].map((each) => each.name).sort()) {
      const path = `${directory}/${name}`;
      const { uid, gid, mode, ino, isSymlink, isDirectory, isFile } = Deno.lstatSync(root + path);
      const attributes = `${((mode ?? 0) & 0o7777).toString(8)} ${uid}:${gid}`;
      if (isSymlink) yield `${path} ${uid}:${gid} -> ${Deno.readLinkSync(root + path)}`;
      else if (isDirectory) yield* [`${path}/ ${attributes}`, ...factsIn(path)];
      else if (!isFile) yield `${path} ${attributes} of type ${((mode ?? 0) >> 12).toString(8)}`;
      else if (firstNames.getOrInsert(ino, path) !== path) yield `${path} is a hard link to ${firstNames.get(ino)}`;
      else yield `${path} ${attributes} ${contentOf(root + path)}`;
    }
  }
  return [...factsIn("")];
}

/** Returns the configuration of the only image in an OCI layout. */
export async function readConfig(layout: string): Promise<unknown> {
  const read = async (path: string) => asRecord(JSON.parse(await Deno.readTextFile(`${layout}/${path}`)));
  const blob = (descriptor: unknown) => read(`blobs/${String(asRecord(descriptor).digest).replace(":", "/")}`);
  const { manifests } = await read("index.json");
  return await blob((await blob(Array.isArray(manifests) ? manifests[0] : null)).config);
}

/** Describes the image `built` of an OCI layout, which umoci unpacks, and removes the layout. */
export async function layoutFacts(layout: string): Promise<string[]> {
  try {
    await run("umoci", "raw", "unpack", "--image", `${layout}:built`, `${layout}/root`);
    return [...configFacts(await readConfig(layout)), ...fileFacts(`${layout}/root`)];
  } finally {
    await Deno.remove(layout, { recursive: true });
  }
}
