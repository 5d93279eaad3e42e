import type { ImageConfig, ImageStore, RootSpec, StoredImage } from "../../../containers/mod.ts";
import { fullRepository, parseImage } from "../../../base/image_name.ts";
import { type BuiltInImage, builtInImage, type ImageHost } from "../process/images.ts";
import { type ImageInfo, RuntimeError } from "../types.ts";
import { containerizedCommand } from "./built_in.ts";

/** An image that was found, whether built in or in the image store. */
export interface ResolvedImage {
  readonly id: string;
  /** The image's reference for the pod's status: its source with the digest if it was pulled, or else its ID. */
  readonly reference: string;
  readonly root: RootSpec;
  readonly config: ImageConfig;
  /** Null for a stored image. A built-in image's rootfs is prepared when its container starts. */
  readonly builtIn: BuiltInImage | null;
}

const emptyConfig = {
  entrypoint: [],
  cmd: [],
  env: [],
  workingDir: "",
  user: "",
  stopSignal: "",
  exposedPorts: [],
  volumes: [],
  labels: {},
};

function foundBuiltIn(image: string, host: ImageHost): ResolvedImage | null {
  const found = builtInImage(image, host);
  if (found === null) return null;
  const { entrypoint, env } = containerizedCommand(found);
  return {
    id: found.id,
    reference: found.id,
    root: { kind: "host" },
    config: { ...emptyConfig, entrypoint, env: Object.entries(env).map(([name, value]) => `${name}=${value}`) },
    builtIn: found,
  };
}

function fromStoredImage(image: string, { id, names, config, layers }: StoredImage): ResolvedImage {
  const name = parseImage(image);
  const [first, ...others] = names.filter((each) => each.includes("@"));
  const own = name === null
    ? undefined
    : [first, ...others].find((each) => each?.startsWith(`${fullRepository(name)}@`));
  return {
    id,
    reference: own ?? first ?? id,
    config,
    root: { kind: "layers", lower: layers.toReversed() },
    builtIn: null,
  };
}

/** Looks up a built-in or stored image. @throws {RuntimeError} if it is missing */
export async function findImage(image: string, store: ImageStore, host: ImageHost): Promise<ResolvedImage> {
  const builtIn = foundBuiltIn(image, host);
  if (builtIn !== null) return builtIn;
  const stored = await store.find(image);
  if (stored === null) throw new RuntimeError("imagePull", `image "${image}" is no longer on this node`);
  return fromStoredImage(image, stored);
}

export function toImageInfo({ id, names, isLocal, sizeBytes, config }: StoredImage): ImageInfo {
  // An image that was built or loaded cannot be pulled again, so it is pinned.
  return { id, names, sizeBytes, user: config.user, ...isLocal && { pinned: true } };
}

export function builtInImageInfo(image: string, host: ImageHost): ImageInfo | null {
  const found = builtInImage(image, host);
  return found === null ? null : { id: found.id, sizeBytes: 0 };
}
