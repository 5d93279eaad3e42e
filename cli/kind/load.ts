/** Implements `kind load`. The images go into the user's image store, which all nodes share. */
import { fromUtf8 } from "../../base/bytes.ts";
import { downloadTimeoutMs, failedError, findOnPath, mayExist, runWithTimeout } from "../../cluster/system/mod.ts";
import { requireKindCluster } from "../../cluster/compat/kind/mod.ts";
import { withImageStore } from "../image.ts";
import { printNote, printProgress } from "../output.ts";
import { fetchImages } from "../up.ts";
import { nodesOf } from "./clusters.ts";

interface Target {
  readonly name: string;
  readonly nodes: readonly string[] | undefined;
}

async function requireTarget({ name, nodes = [] }: Target): Promise<void> {
  const nodeNames = nodesOf(await requireKindCluster(name));
  const unknown = nodes.find((node) => !nodeNames.includes(node));
  if (unknown !== undefined) throw failedError(`unknown node: "${unknown}"`);
}

export async function loadArchives(paths: readonly string[], target: Target): Promise<void> {
  await requireTarget(target);
  for (const path of paths) if (path !== "-" && !await mayExist(path)) throw failedError(`There is no file ${path}`);
  await fetchImages(paths.map((path) => ({ path })));
}

export async function loadFromContainerEngine(images: readonly string[], target: Target): Promise<void> {
  await requireTarget(target);
  const engines = await findEngines();
  const directory = await Deno.makeTempDir({ prefix: "sauropod-images-" });
  try {
    for (const image of new Set(images)) await loadImage(image, engines, `${directory}/image.tar`);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

/** The value of KIND_EXPERIMENTAL_PROVIDER that bypasses all container engines. */
const ownProvider = "sauropod";
/** Docker, Podman and nerdctl exit with 1 on any error, so a missing image is detected from the message. */
const noSuchImage = /no such (image|object)|image not known|failed to find image/i;
const providerHint = `KIND_EXPERIMENTAL_PROVIDER names another engine, or "${ownProvider}" for an image of image build`;

async function findEngines(): Promise<string[]> {
  const provider = Deno.env.get("KIND_EXPERIMENTAL_PROVIDER") || undefined;
  if (provider === ownProvider) return [];
  const engines: string[] = [];
  for (const each of provider === undefined ? ["docker", "podman", "nerdctl"] : [provider]) {
    if (await findOnPath(each) !== null) engines.push(each);
  }
  if (provider === undefined || engines.length > 0) return engines;
  throw failedError(`KIND_EXPERIMENTAL_PROVIDER is ${provider}, which is not on the PATH`, { hint: providerHint });
}

async function loadImage(image: string, engines: readonly string[], archive: string): Promise<void> {
  // This also rejects an invalid image name before an engine could parse it as a flag.
  const localImage = await withImageStore((store) => store.find(image));
  const engineErrors: string[] = [];
  for (const engine of engines) {
    const call = (...args: string[]) => runWithTimeout(engine, downloadTimeoutMs, engine, { args, stdin: "null" });
    const inspected = await call("image", "inspect", "-f", "{{ .Id }}", image);
    if (!inspected.success) {
      const reason = fromUtf8(inspected.stderr).trim() || `it ended with code ${inspected.code}`;
      // Fail rather than fall back, because this engine may hold a newer build of the image.
      if (!noSuchImage.test(reason)) {
        throw failedError(`${engine} cannot say whether it has ${image}: ${reason}`, { hint: providerHint });
      }
      engineErrors.push(`${engine}: ${reason}`);
      continue;
    }
    const id = `sha256:${fromUtf8(inspected.stdout).trim().replace(/^sha256:/, "")}`;
    if (localImage?.id === id) {
      return printProgress(`Image: "${image}" with ID "${id}" found to be already present on all nodes.`);
    }
    printProgress(`Image: "${image}" with ID "${id}" not yet present, loading...`);
    await Deno.remove(archive).catch(() => {}); // Podman does not overwrite an existing archive.
    const saved = await call("save", "-o", archive, image);
    if (!saved.success) throw failedError(`${engine} cannot save ${image}: ${fromUtf8(saved.stderr).trim()}`);
    await fetchImages([{ path: archive }]);
    // Retag, because Podman names its builds localhost/NAME. The ID may be that of an index, which is not stored.
    return await withImageStore(async (store) => {
      const loaded = await store.find(id);
      const isNamedById = /^(sha256:)?[0-9a-f]{12,}$/.test(image) && id.includes(image);
      if (loaded !== null && loaded.id !== (await store.find(image))?.id && !isNamedById) {
        await store.tag(id, image);
      }
    });
  }
  if (localImage === null) {
    throw failedError(`image: "${image}" not present locally`, {
      hint: engineErrors.join("\n   ") ||
        "no docker, podman or nerdctl is on the PATH; deno task cluster image build needs none",
    });
  }
  for (const refusal of engineErrors) printNote(refusal);
  printProgress(
    `Image: "${image}" with ID "${localImage.id}" is in no engine; the one in Sauropod's image store is used.`,
  );
}
