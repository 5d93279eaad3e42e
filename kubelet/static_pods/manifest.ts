import { referencedApiKind } from "../../api/api_references.ts";
import { decodeValue, parseJson, parseYaml } from "../../api/codec/mod.ts";
import { joinFieldErrors } from "../../api/field_errors.ts";
import type { Pod } from "../../api/gen/types.ts";
import { stringifyWithBigints } from "../../api/go_text.ts";
import { getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { configHashAnnotation, configSeenAnnotation, configSourceAnnotation, sortedJson } from "../../api/pods.ts";
import { podRules } from "../../api/rules/pod.ts";
import { formatMicroTime } from "../../api/time.ts";
import { utf8 } from "../../base/bytes.ts";
import { errorMessage } from "../../base/errors.ts";
import { defaultFeatures, type Features } from "../../api/versions/mod.ts";

/** An invalid static pod manifest. The message is user-facing. */
export class ManifestError extends Error {
  override readonly name = "ManifestError";
}

export interface ManifestSource {
  readonly features?: Features | undefined;
  /** The manifest's absolute path. */
  readonly path: string;
  readonly nodeName: string;
  readonly now: number;
}

/**
 * Parses a JSON or YAML manifest, in UTF-8 or UTF-16, into a static pod. The pod is named `NAME-NODE`, is bound to this
 * node, and has a UID derived from its content.
 * @throws {ManifestError}
 * @see applyDefaults and tryDecodeSinglePod of kubernetes/pkg/kubelet/config
 */
export function parseStaticPod(
  bytes: Uint8Array,
  { path, nodeName, now, features = defaultFeatures }: ManifestSource,
): Pod & KubeObject {
  const pod = decodePod(bytes);
  podRules.setDefaults(pod, features);
  if ((pod.metadata?.name ?? "") === "") throw new ManifestError("invalid pod: name is needed for the pod");
  const { metadata = {}, spec = { containers: [] } } = pod;
  const uid = metadata.uid || contentHash(`${sortedJson(pod)}host:${nodeName}file:${path}`);
  const tolerateNoExecute = { operator: "Exists", effect: "NoExecute" };
  const staticPod: Pod & KubeObject = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      ...metadata,
      uid,
      name: `${metadata.name}-${nodeName.toLowerCase()}`,
      namespace: metadata.namespace || "default",
      annotations: {
        ...metadata.annotations,
        [configHashAnnotation]: uid,
        [configSeenAnnotation]: formatMicroTime(now),
        [configSourceAnnotation]: "file",
      },
    },
    spec: {
      ...spec,
      nodeName,
      // Tolerate all NoExecute taints, because no controller would recreate an evicted static pod.
      tolerations: [
        ...(spec.tolerations ?? []).filter((each) => sortedJson(each) !== sortedJson(tolerateNoExecute)),
        tolerateNoExecute,
      ],
    },
    status: { phase: "Pending" },
  };
  const errors = podRules.validate(staticPod, { now, allowLoopbackEndpoints: false, features });
  if (errors.length > 0) throw new ManifestError(`invalid pod: ${joinFieldErrors(errors)}`);
  const reference = referencedApiKind(staticPod);
  if (reference !== null) throw new ManifestError(`static pods may not reference ${reference}`);
  return staticPod;
}

function decodePod(bytes: Uint8Array): Pod & KubeObject {
  try {
    const text = textOf(bytes);
    const { value } = text.trimStart().startsWith("{") ? parseJsonOrYaml(text) : parseYaml(text);
    const kind = getPath(value, "kind");
    if (kind === undefined || kind === "") throw new ManifestError("Object 'Kind' is missing");
    if (getPath(value, "apiVersion") === undefined) throw new ManifestError("Object 'apiVersion' is missing");
    if (kind !== "Pod") throw new ManifestError(`invalid pod: it is a ${kind}`);
    // Unknown fields are ignored, as upstream, because a manifest may be older or newer than the kubelet.
    const { object } = decodeValue(value, "io.k8s.api.core.v1.Pod", { fieldValidation: "Ignore" });
    // The kubelet calculates with numbers, so bigints are rounded, as they are in the pods that it watches.
    return JSON.parse(stringifyWithBigints(object));
  } catch (error) {
    const why = errorMessage(error);
    throw new ManifestError(`couldn't parse as pod(${why}), please check config file`, { cause: error });
  }
}

/** Parses JSON, falling back to YAML, since flow-style YAML also starts with a brace. */
function parseJsonOrYaml(text: string): { readonly value: unknown } {
  try {
    return parseJson(text);
  } catch {
    return parseYaml(text);
  }
}

/**
 * Decodes a manifest. UTF-16 is detected by its BOM, or by a zero byte in the first character, which is always ASCII.
 */
function textOf(bytes: Uint8Array): string {
  const [first = 0, second = 0] = bytes;
  const hasBom = (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff);
  const isUtf16 = hasBom || (bytes.length >= 2 && (first === 0) !== (second === 0));
  if (!isUtf16) return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  const isBigEndian = first === 0xfe || first === 0;
  return new TextDecoder(isBigEndian ? "utf-16be" : "utf-16le", { fatal: true }).decode(bytes);
}

const fnvPrime = (1n << 88n) + 0x13bn;
const fnvBasis = 0x6c62272e07bb014262b821756295c58dn;

/** Returns the 128-bit FNV-1a hash in hexadecimal. */
function contentHash(text: string): string {
  let hash = fnvBasis;
  for (const byte of utf8(text)) hash = BigInt.asUintN(128, (hash ^ BigInt(byte)) * fnvPrime);
  return hash.toString(16).padStart(32, "0");
}

/** Rejects pods whose namespace and name are already used by an earlier file. */
export function withoutDuplicates<T extends { readonly pod: Readonly<Pod>; readonly path: string }>(
  found: readonly T[],
): { readonly pods: T[]; readonly refused: { readonly path: string; readonly reason: string }[] } {
  const names = new Set<string>();
  const pods: T[] = [];
  const refused: { path: string; reason: string }[] = [];
  for (const each of found) {
    const { namespace, name = "" } = each.pod.metadata ?? {};
    const fullName = `${name}_${namespace}`;
    if (names.has(fullName)) refused.push({ path: each.path, reason: `duplicate pod name "${name}"` });
    else pods.push(each);
    names.add(fullName);
  }
  return { pods, refused };
}
