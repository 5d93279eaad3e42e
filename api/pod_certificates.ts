/** The conventions of trust bundles (KEP-3257) and pods' certificates (KEP-4317), for kubelets, signers and the API. */
import { emptyBytes } from "../base/bytes.ts";
import { decodeBase64 } from "../base/base64.ts";
import type { Pod, V1beta1PodCertificateRequest } from "./gen/types.ts";
import { writePem } from "../base/pem.ts";

export const keyTypes: readonly string[] = ["RSA3072", "RSA4096", "ECDSAP256", "ECDSAP384", "ECDSAP521", "ED25519"];

/** The minimum, default and maximum lifetime of a pod certificate, in seconds. */
export const lifetimeSeconds = { least: 3_600, usual: 86_400, most: 91 * 86_400 } as const;

export function trustBundleNamePrefix(signerName: string): string {
  return `${signerName.replaceAll("/", ":")}:`;
}

export function stubRequestPem({ spec }: Readonly<V1beta1PodCertificateRequest>): string {
  return writePem({ type: "CERTIFICATE REQUEST", bytes: decodeBase64(spec.stubPKCS10Request) ?? emptyBytes });
}

/** Returns why the request does not match the pod's spec, or null if it matches. */
export function requestMismatch(
  { spec }: Readonly<V1beta1PodCertificateRequest>,
  pod: Readonly<Pod> | undefined,
): string | null {
  const name = `pod "${spec.podName}"`;
  if (pod?.metadata?.uid !== spec.podUID) return `there is no ${name} with the UID ${spec.podUID}`;
  if (pod.spec?.nodeName !== spec.nodeName) return `${name} is not running on node "${spec.nodeName}"`;
  if (pod.spec.serviceAccountName !== spec.serviceAccountName) return `${name} has another service account`;
  const sources = (pod.spec.volumes ?? []).flatMap(({ projected }) => projected?.sources ?? []);
  if (sources.some(({ podCertificate }) => podCertificate?.signerName === spec.signerName)) return null;
  return `${name} mounts no podCertificate of the signer "${spec.signerName}"`;
}
