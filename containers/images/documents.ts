import { fromUtf8 } from "../../base/bytes.ts";
import { asRecord, asStrings, isRecord, items, text } from "../../base/json.ts";
import { decodeTextFile, TextFileError } from "../../base/text_file.ts";
import { type Digest, isDigest } from "./digest.ts";
import { type ImageConfig, ImageError } from "./types.ts";

/** Parses manifests, indexes and configurations. The OCI and Docker formats agree in every field read here. */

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
  readonly platform: ImagePlatform | null;
}

export interface ImagePlatform {
  readonly os: string;
  readonly architecture: string;
  readonly variant: string;
}

export type Manifest =
  | { readonly kind: "index"; readonly manifests: readonly Descriptor[] }
  | { readonly kind: "image"; readonly config: Descriptor; readonly layers: readonly Descriptor[] };

export interface ConfigDocument {
  readonly platform: ImagePlatform;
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

/** Parses a JSON object. @param what names it in errors: `the manifest of nginx:1` @throws {ImageError} */
export function parseJsonRecord(document: Uint8Array | string, what: string): Json {
  let value: unknown;
  try {
    value = JSON.parse(typeof document === "string" ? document : fromUtf8(document));
  } catch (cause) {
    // Report only the line number: the parser's message quotes the document, which may contain passwords.
    const line = cause instanceof Error ? /\(line (\d+)/.exec(cause.message)?.[1] : undefined;
    throw new ImageError("invalid", `${what} is not JSON${line === undefined ? "" : `: see line ${line}`}`, { cause });
  }
  if (!isRecord(value)) throw new ImageError("invalid", `${what} is not a JSON object`);
  return value;
}

/** Decodes a text file written by a local user. @throws {ImageError} with the path, line and reason */
export function decodeUserFile(bytes: Uint8Array, path: string): string {
  try {
    return decodeTextFile(bytes);
  } catch (cause) {
    if (!(cause instanceof TextFileError)) throw cause;
    throw new ImageError("invalid", `Cannot use ${path}, ${cause.message}`, { cause });
  }
}

function textMapOf(value: unknown): Record<string, string> {
  const entries = Object.entries(asRecord(value));
  return Object.fromEntries(entries.filter((entry): entry is [string, string] => typeof entry[1] === "string"));
}

function platformOf(value: unknown): ImagePlatform | null {
  if (!isRecord(value)) return null;
  return { os: text(value.os), architecture: text(value.architecture), variant: text(value.variant) };
}

function descriptorOf(value: unknown, what: string): Descriptor {
  if (!isRecord(value) || !isDigest(value.digest) || !Number.isSafeInteger(value.size) || Number(value.size) < 0) {
    throw new ImageError("invalid", `${what} has a descriptor without a valid digest and size`);
  }
  return {
    mediaType: text(value.mediaType),
    digest: value.digest,
    size: Number(value.size),
    annotations: textMapOf(value.annotations),
    platform: platformOf(value.platform),
  };
}

/** Parses a manifest or an index. @throws {ImageError} for non-images and Docker's obsolete schema 1 */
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
  const run = asRecord(json.config);
  const diffIds = isRecord(json.rootfs) ? asStrings(json.rootfs.diff_ids) : [];
  if (!isRecord(json.rootfs) || !diffIds.every(isDigest)) {
    throw new ImageError("invalid", `${what} is not the configuration of a container image`);
  }
  return {
    platform: platformOf(json) ?? { os: "", architecture: "", variant: "" },
    diffIds,
    config: {
      env: asStrings(run.Env),
      entrypoint: asStrings(run.Entrypoint),
      cmd: asStrings(run.Cmd),
      workingDir: text(run.WorkingDir),
      user: text(run.User),
      stopSignal: text(run.StopSignal),
      exposedPorts: Object.keys(asRecord(run.ExposedPorts)),
      volumes: Object.keys(asRecord(run.Volumes)),
      labels: textMapOf(run.Labels),
    },
    history: items(json.history).filter(isRecord).map((step) => ({
      created: text(step.created),
      createdBy: text(step.created_by),
      comment: text(step.comment),
      emptyLayer: step.empty_layer === true,
    })),
  };
}
