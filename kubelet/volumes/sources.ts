import { utf8 } from "../../base/bytes.ts";
import type { KubeObject } from "../../api/meta.ts";
import type {
  ConfigMap,
  DownwardAPIVolumeFile,
  Pod,
  Secret,
  ServiceAccountTokenProjection,
  Volume,
  VolumeProjection,
} from "../../api/gen/types.ts";
import { configMaps, secrets } from "../../api/resources.ts";
import type { Features } from "../../api/versions/mod.ts";
import { errorMessage } from "../../base/errors.ts";
import { isNotFound, type RestClient } from "../../client/mod.ts";
import { downwardApiValue } from "../core/env.ts";
import { resourceFieldText } from "../core/resources.ts";
import {
  commonRunAsUser,
  defaultFileMode,
  type KeySelection,
  pathInVolume,
  selectKeys,
  type VolumeFile,
  type VolumeFiles,
} from "../core/volume_files.ts";
import * as limits from "../limits.ts";
import type { PodCertificates } from "./pod_certificates.ts";
import type { Tokens } from "./tokens.ts";
import { trustAnchors } from "./trust_bundles.ts";
import { type VolumeContext, VolumeError } from "./types.ts";

export interface SourceDeps {
  readonly features?: Features | undefined;
  readonly client: RestClient;
  readonly tokens: { get(...request: Parameters<Tokens["get"]>): Promise<{ readonly token: string }> };
  readonly podCertificates: PodCertificates | undefined;
}

/** Returns the files of a volume that is made of API objects. @throws VolumeError */
export async function filesOf(
  pod: Readonly<Pod>,
  volume: Volume,
  context: VolumeContext,
  deps: SourceDeps,
): Promise<VolumeFiles> {
  const { configMap, secret, downwardAPI, projected } = volume;
  const reader = new Reader(pod, volume.name, context, deps);
  if (configMap !== undefined) {
    const { name = "", defaultMode = defaultFileMode } = configMap;
    await reader.addConfigMap(name, configMap, defaultMode);
  } else if (secret !== undefined) {
    const { secretName = "", defaultMode = defaultFileMode } = secret;
    await reader.addSecret(secretName, secret, defaultMode);
  } else if (downwardAPI !== undefined) {
    reader.addDownward(downwardAPI.items ?? [], downwardAPI.defaultMode ?? defaultFileMode);
  } else if (projected !== undefined) {
    for (const source of projected.sources ?? []) {
      await reader.addProjection(source, projected.defaultMode ?? defaultFileMode);
    }
  }
  return reader.files;
}

/** Collects the files of one volume. A later source overrides an earlier one's file at the same path. */
class Reader {
  readonly files: VolumeFiles = new Map();
  readonly #pod: Readonly<Pod>;
  readonly #volume: string;
  readonly #context: VolumeContext;
  readonly #deps: SourceDeps;
  #bytes = 0;

  constructor(pod: Readonly<Pod>, volume: string, context: VolumeContext, deps: SourceDeps) {
    this.#pod = pod;
    this.#volume = volume;
    this.#context = context;
    this.#deps = deps;
  }

  async addProjection(source: VolumeProjection, mode: number): Promise<void> {
    if (source.configMap !== undefined) {
      await this.addConfigMap(source.configMap.name ?? "", source.configMap, mode);
    } else if (source.secret !== undefined) {
      await this.addSecret(source.secret.name ?? "", source.secret, mode);
    } else if (source.downwardAPI !== undefined) {
      this.addDownward(source.downwardAPI.items ?? [], mode);
    } else if (source.serviceAccountToken !== undefined) {
      await this.#addToken(source.serviceAccountToken, mode);
    } else if (source.clusterTrustBundle !== undefined) {
      this.#put(source.clusterTrustBundle.path, {
        bytes: utf8(await trustAnchors(this.#deps, source.clusterTrustBundle)),
        mode,
      });
    } else if (source.podCertificate !== undefined && this.#deps.podCertificates !== undefined) {
      const { credentialBundlePath, keyPath, certificateChainPath } = source.podCertificate;
      const { key, cert } = await this.#deps.podCertificates.get(this.#pod, this.#volume, source.podCertificate);
      if (credentialBundlePath) this.#putPrivate(credentialBundlePath, key + cert, mode);
      if (keyPath) this.#putPrivate(keyPath, key, mode);
      if (certificateChainPath) this.#putPrivate(certificateChainPath, cert, mode);
    } else {
      const [kind = "unknown"] = Object.keys(source);
      throw this.#error(`a projected source of kind ${kind} is not supported on this node`);
    }
  }

  async addConfigMap(name: string, selection: KeySelection, mode: number): Promise<void> {
    const { namespace } = this.#pod.metadata ?? {};
    const object = await getOrNull<ConfigMap & KubeObject>(() => this.#deps.client.get(configMaps, name, namespace));
    if (object === null) return this.#missing("configmap", name, selection);
    const data = new Map<string, Uint8Array>();
    for (const [key, text] of Object.entries(object.data ?? {})) data.set(key, utf8(text));
    for (const [key, text] of Object.entries(object.binaryData ?? {})) data.set(key, Uint8Array.fromBase64(text));
    this.#select(data, selection, mode, "configmap references non-existent config key");
  }

  async addSecret(name: string, selection: KeySelection, mode: number): Promise<void> {
    const { namespace } = this.#pod.metadata ?? {};
    const object = await getOrNull<Secret & KubeObject>(() => this.#deps.client.get(secrets, name, namespace));
    if (object === null) return this.#missing("secret", name, selection);
    const data = new Map<string, Uint8Array>();
    for (const [key, text] of Object.entries(object.data ?? {})) data.set(key, Uint8Array.fromBase64(text));
    this.#select(data, selection, mode, "references non-existent secret key");
  }

  addDownward(items: readonly DownwardAPIVolumeFile[], defaultMode: number): void {
    const { spec } = this.#pod;
    for (const { path, fieldRef, resourceFieldRef, mode = defaultMode } of items) {
      let text: string | null = null;
      if (fieldRef !== undefined) text = downwardApiValue(this.#pod, fieldRef.fieldPath, this.#context);
      else if (resourceFieldRef !== undefined) {
        const { containerName, resource, divisor = "0" } = resourceFieldRef;
        const container = [...spec?.initContainers ?? [], ...spec?.containers ?? []]
          .find((each) => each.name === containerName);
        if (container !== undefined) {
          text = resourceFieldText(container, resource, divisor, this.#context.allocatable);
        }
      }
      if (text === null) throw this.#error(`unsupported downward API item for "${path}"`);
      this.#put(path, { bytes: utf8(text), mode });
    }
  }

  /** Adds a credential file that only the pod can read: its sole user owns it, or fsGroup grants access later. */
  #putPrivate(path: string, text: string, defaultMode: number): void {
    const uid = commonRunAsUser(this.#pod);
    const isPrivate = uid !== undefined || this.#pod.spec?.securityContext?.fsGroup !== undefined;
    this.#put(path, {
      bytes: utf8(text),
      mode: isPrivate ? 0o600 : defaultMode,
      ...(uid === undefined ? {} : { uid }),
    });
  }

  async #addToken(source: ServiceAccountTokenProjection, defaultMode: number): Promise<void> {
    const { path, audience = "", expirationSeconds = 3600 } = source;
    try {
      this.#putPrivate(path, (await this.#deps.tokens.get(this.#pod, audience, expirationSeconds)).token, defaultMode);
    } catch (error) {
      if (error instanceof VolumeError) throw error;
      throw this.#error(`failed to fetch token: ${errorMessage(error)}`, error);
    }
  }

  #select(data: ReadonlyMap<string, Uint8Array>, selection: KeySelection, mode: number, complaint: string): void {
    const selected = selectKeys(data, selection, mode);
    if (!selected.ok) throw this.#error(`${complaint}: ${selected.missingKey}`);
    for (const [path, file] of selected.files) this.#put(path, file);
  }

  #put(path: string, file: VolumeFile): void {
    const inner = pathInVolume(path);
    if (inner === null) throw this.#error(`invalid path "${path}"`);
    this.#bytes += file.bytes.length;
    if (this.#bytes > limits.maxVolumeBytes) throw this.#error(`larger than ${limits.maxVolumeBytes} bytes`);
    this.files.set(inner, file);
  }

  #missing(kind: string, name: string, selection: KeySelection): void {
    if (selection.optional !== true) throw this.#error(`${kind} "${name}" not found`);
  }

  #error(message: string, cause?: unknown): VolumeError {
    return new VolumeError(this.#volume, message, cause === undefined ? {} : { cause });
  }
}

/** Runs a GET, and returns null if the object is not found. Other errors are rethrown. */
export async function getOrNull<T>(get: () => Promise<T>): Promise<T | null> {
  try {
    return await get();
  } catch (error) {
    if (isNotFound(error)) return null;
    throw error;
  }
}
