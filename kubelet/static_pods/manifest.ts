import { apiObjectReference } from "../../api/api_references.ts";
import { decodeValue, parseJson, parseYaml } from "../../api/codec/mod.ts";
import { aggregateText } from "../../api/field_errors.ts";
import type { Pod } from "../../api/gen/types.ts";
import { dig } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { configHashAnnotation, seenAnnotation, sortedJson, sourceAnnotation } from "../../api/pods.ts";
import { podRules } from "../../api/rules/pod.ts";
import { formatMicroTime } from "../../api/time.ts";
import { utf8 } from "../../base/bytes.ts";
import { errorMessage } from "../../base/errors.ts";

/** Why a file is no static pod, in words for its author. */
export class ManifestError extends Error {
  override readonly name = "ManifestError";
}

export interface ManifestSource {
  /** Absolute. */
  readonly path: string;
  readonly nodeName: string;
  readonly now: number;
}

/**
 * The pod that a manifest describes, as its node runs it: `NAME-NODE`, on this node, with a uid made of its content. JSON
 * or YAML, in UTF-8 or UTF-16.
 * @throws {ManifestError}
 * @see applyDefaults and tryDecodeSinglePod of kubernetes/pkg/kubelet/config
 */
export function staticPodOf(bytes: Uint8Array, { path, nodeName, now }: ManifestSource): Pod & KubeObject {
  const pod = decodePod(bytes);
  podRules.setDefaults(pod);
  if ((pod.metadata?.name ?? "") === "") throw new ManifestError("invalid pod: name is needed for the pod");
  const { metadata = {}, spec = { containers: [] } } = pod;
  const uid = metadata.uid || contentHash(`${sortedJson(pod)}host:${nodeName}file:${path}`);
  const lasting = { operator: "Exists", effect: "NoExecute" };
  const made: Pod & KubeObject = {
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
        [seenAnnotation]: formatMicroTime(now),
        [sourceAnnotation]: "file",
      },
    },
    spec: {
      ...spec,
      nodeName,
      // Trouble with the node is no reason for it to leave: nobody would bring it back.
      tolerations: [...(spec.tolerations ?? []).filter((each) => sortedJson(each) !== sortedJson(lasting)), lasting],
    },
    status: { phase: "Pending" },
  };
  const errors = podRules.validate(made, { now, allowLoopbackEndpoints: false });
  if (errors.length > 0) throw new ManifestError(`invalid pod: ${aggregateText(errors)}`);
  const reference = apiObjectReference(made);
  if (reference !== null) throw new ManifestError(`static pods may not reference ${reference}`);
  return made;
}

function decodePod(bytes: Uint8Array): Pod & KubeObject {
  try {
    const text = textOf(bytes);
    const { value } = text.trimStart().startsWith("{") ? parseJsonOrYaml(text) : parseYaml(text);
    const kind = dig(value, "kind");
    if (kind === undefined || kind === "") throw new ManifestError("Object 'Kind' is missing");
    if (dig(value, "apiVersion") === undefined) throw new ManifestError("Object 'apiVersion' is missing");
    if (kind !== "Pod") throw new ManifestError(`invalid pod: it is a ${kind}`);
    // Unknown fields are passed over, as upstream does: a manifest may be older or newer than its kubelet.
    return decodeValue<Pod & KubeObject>(value, "io.k8s.api.core.v1.Pod", { fieldValidation: "Ignore" }).object;
  } catch (error) {
    const why = errorMessage(error);
    throw new ManifestError(`couldn't parse as pod(${why}), please check config file`, { cause: error });
  }
}

/** YAML in braces is no JSON when its author left quotes out. */
function parseJsonOrYaml(text: string): { readonly value: unknown } {
  try {
    return parseJson(text);
  } catch {
    return parseYaml(text);
  }
}

/**
 * Decodes a manifest. UTF-16 is told by its byte order mark, or by a zero byte in its first character, which is ASCII
 * in every manifest.
 */
function textOf(bytes: Uint8Array): string {
  const [first = 0, second = 0] = bytes;
  const isMarked = (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff);
  const isWide = isMarked || (bytes.length >= 2 && (first === 0) !== (second === 0));
  if (!isWide) return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  const isBigEndian = first === 0xfe || first === 0;
  return new TextDecoder(isBigEndian ? "utf-16be" : "utf-16le", { fatal: true }).decode(bytes);
}

const fnvPrime = (1n << 88n) + 0x13bn;
const fnvBasis = 0x6c62272e07bb014262b821756295c58dn;

/** FNV-1a of 128 bits, in hexadecimal. */
function contentHash(text: string): string {
  let hash = fnvBasis;
  for (const byte of utf8(text)) hash = BigInt.asUintN(128, (hash ^ BigInt(byte)) * fnvPrime);
  return hash.toString(16).padStart(32, "0");
}

/** Where two static pods have one name, the later file's is left out. */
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
