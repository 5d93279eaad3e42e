import { fromUtf8 } from "../../base/bytes.ts";
import { TextFileError, textOfFile } from "../../base/text_file.ts";
import { type Digest, isDigest } from "./digest.ts";
import { type ImageConfig, ImageError } from "./types.ts";

/** Manifests, indexes and configurations, of docker and of OCI, which agree in all that is read here. */

export const mediaTypes = {
  ociIndex: "application/vnd.oci.image.index.v1+json",
  ociManifest: "application/vnd.oci.image.manifest.v1+json",
  ociConfig: "application/vnd.oci.image.config.v1+json",
  ociLayer: "application/vnd.oci.image.layer.v1.tar",
  dockerList: "application/vnd.docker.distribution.manifest.list.v2+json",
  dockerManifest: "application/vnd.docker.distribution.manifest.v2+json",
} as const;

export interface Descriptor {
  readonly mediaType: string;
  readonly digest: Digest;
  readonly size: number;
  readonly annotations: Readonly<Record<string, string>>;
  readonly platform: DescribedPlatform | null;
}

export interface DescribedPlatform {
  readonly os: string;
  readonly architecture: string;
  readonly variant: string;
}

export type Manifest =
  | { readonly kind: "index"; readonly manifests: readonly Descriptor[] }
  | { readonly kind: "image"; readonly config: Descriptor; readonly layers: readonly Descriptor[] };

export interface ConfigDocument {
  readonly platform: DescribedPlatform;
  readonly config: ImageConfig;
  readonly diffIds: readonly Digest[];
  readonly history: readonly HistoryEntry[];
}

export interface HistoryEntry {
  readonly created: string;
  readonly createdBy: string;
  readonly comment: string;
  readonly emptyLayer: boolean;
}

type Json = Readonly<Record<string, unknown>>;

export function isRecord(value: unknown): value is Json {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** @param what in the error's words: `the manifest of nginx:1` @throws {ImageError} */
export function parseJsonRecord(document: Uint8Array | string, what: string): Json {
  let value: unknown;
  try {
    value = JSON.parse(typeof document === "string" ? document : fromUtf8(document));
  } catch (cause) {
    // The rest of the reason quotes the document, which may hold passwords.
    const line = cause instanceof Error ? /\(line (\d+)/.exec(cause.message)?.[1] : undefined;
    throw new ImageError("invalid", `${what} is not JSON${line === undefined ? "" : `: see line ${line}`}`, { cause });
  }
  if (!isRecord(value)) throw new ImageError("invalid", `${what} is not a JSON object`);
  return value;
}

/** The text of a file that somebody of this machine wrote. @throws {ImageError} with its path, line and reason */
export function textOfUserFile(bytes: Uint8Array, path: string): string {
  try {
    return textOfFile(bytes);
  } catch (cause) {
    if (!(cause instanceof TextFileError)) throw cause;
    throw new ImageError("invalid", `Cannot use ${path}, ${cause.message}`, { cause });
  }
}

export function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

export function textsOf(value: unknown): string[] {
  return Array.isArray(value) ? value.filter((each) => typeof each === "string") : [];
}

function textMapOf(value: unknown): Record<string, string> {
  if (!isRecord(value)) return {};
  return Object.fromEntries(Object.entries(value).filter(([, each]) => typeof each === "string")) as Record<
    string,
    string
  >;
}

function keysOf(value: unknown): string[] {
  return isRecord(value) ? Object.keys(value) : [];
}

function platformOf(value: unknown): DescribedPlatform | null {
  if (!isRecord(value)) return null;
  return { os: textOf(value.os), architecture: textOf(value.architecture), variant: textOf(value.variant) };
}

function descriptorOf(value: unknown, what: string): Descriptor {
  if (!isRecord(value) || !isDigest(value.digest) || !Number.isSafeInteger(value.size) || Number(value.size) < 0) {
    throw new ImageError("invalid", `${what} has a descriptor without a valid digest and size`);
  }
  return {
    mediaType: textOf(value.mediaType),
    digest: value.digest,
    size: Number(value.size),
    annotations: textMapOf(value.annotations),
    platform: platformOf(value.platform),
  };
}

/** @throws {ImageError} also for what is no image, and for docker's first kind of manifest, which nobody makes any more */
export function parseManifest(bytes: Uint8Array, what: string): Manifest {
  const json = parseJsonRecord(bytes, what);
  if (json.schemaVersion !== 2) {
    throw new ImageError(
      "invalid",
      `${what} is of docker's schema ${String(json.schemaVersion)}, which is no longer supported: ` +
        `build and push the image again with a current tool`,
    );
  }
  if (Array.isArray(json.manifests)) {
    return { kind: "index", manifests: json.manifests.map((each) => descriptorOf(each, what)) };
  }
  const config = descriptorOf(json.config, what);
  if (!Array.isArray(json.layers)) throw new ImageError("invalid", `${what} names no layers`);
  return { kind: "image", config, layers: json.layers.map((each) => descriptorOf(each, what)) };
}

/** @throws {ImageError} */
export function parseConfig(bytes: Uint8Array, what: string): ConfigDocument {
  const json = parseJsonRecord(bytes, what);
  const run = isRecord(json.config) ? json.config : {};
  const diffIds = isRecord(json.rootfs) ? textsOf(json.rootfs.diff_ids) : [];
  if (!isRecord(json.rootfs) || !diffIds.every(isDigest)) {
    throw new ImageError("invalid", `${what} is not the configuration of a container image`);
  }
  return {
    platform: platformOf(json) ?? { os: "", architecture: "", variant: "" },
    diffIds,
    config: {
      env: textsOf(run.Env),
      entrypoint: textsOf(run.Entrypoint),
      cmd: textsOf(run.Cmd),
      workingDir: textOf(run.WorkingDir),
      user: textOf(run.User),
      stopSignal: textOf(run.StopSignal),
      exposedPorts: keysOf(run.ExposedPorts),
      volumes: keysOf(run.Volumes),
      labels: textMapOf(run.Labels),
    },
    history: (Array.isArray(json.history) ? json.history : []).filter(isRecord).map((step) => ({
      created: textOf(step.created),
      createdBy: textOf(step.created_by),
      comment: textOf(step.comment),
      emptyLayer: step.empty_layer === true,
    })),
  };
}
