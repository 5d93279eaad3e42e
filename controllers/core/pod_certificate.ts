import type { Pod, Service, V1beta1ClusterTrustBundle, V1beta1PodCertificateRequest } from "../../api/gen/types.ts";
import { lifetimeSeconds, requestMismatch, trustBundleNamePrefix } from "../../api/pod_certificates.ts";
import { clusterTrustBundles as info } from "../../api/resources.ts";
import { utf8 } from "../../base/bytes.ts";
import { crc32c } from "../../base/crc32c.ts";
import * as limits from "../limits.ts";
import type { Action } from "./action.ts";

export const servingSigner = "kubernetes.io/kube-apiserver-serving";
export const identitySigner = "sauropod.dev/pod-identity";

/** Keeps one bundle per signer, named by a content hash. The new one is created before the old one is deleted. */
export function publishTrustBundle(
  signerName: string,
  trustBundle: string,
  all: readonly Readonly<V1beta1ClusterTrustBundle>[],
): Action[] {
  const name = trustBundleNamePrefix(signerName) + crc32c(utf8(trustBundle)).toString(16).padStart(8, "0");
  const object = all.find(({ metadata }) => metadata?.name === name);
  const desired = { metadata: { name }, spec: { signerName, trustBundle } };
  if (object === undefined) return [{ kind: "create", info, object: desired }];
  if (object.spec.trustBundle !== trustBundle) return [{ kind: "patch", info, object, patch: { spec: desired.spec } }];
  return [{
    kind: "delete",
    info,
    objects: all.filter((each) => each !== object && each.spec.signerName === signerName),
  }];
}

export interface Denial {
  readonly reason: string;
  readonly message: string;
}

/** Times are in ms since the epoch, rounded to whole seconds as in a certificate. */
export interface CertificateGrant {
  readonly names: { readonly uris: readonly string[]; readonly dnsNames: readonly string[] };
  readonly notBefore: number;
  readonly beginRefreshAt: number;
  readonly notAfter: number;
}

/** Grants or denies a pod certificate. It names the pod's ServiceAccount and the Services that select the pod. */
export function reviewIdentityRequest(
  request: Readonly<V1beta1PodCertificateRequest>,
  pod: Readonly<Pod> | undefined,
  services: readonly Readonly<Service>[],
  now: number,
): CertificateGrant | Denial {
  const { serviceAccountName, unverifiedUserAnnotations = {}, maxExpirationSeconds = lifetimeSeconds.usual } =
    request.spec;
  const mismatch = requestMismatch(request, pod);
  if (mismatch !== null) return { reason: "PodMismatch", message: mismatch };
  const [unknown] = Object.keys(unverifiedUserAnnotations);
  if (unknown !== undefined) {
    return { reason: "InvalidUnverifiedUserAnnotations", message: `${identitySigner} knows no annotation ${unknown}` };
  }
  const namespace = request.metadata?.namespace;
  const hosts = services.filter(({ spec }) => {
    const selector = Object.entries(spec?.selector ?? {});
    return selector.length > 0 && selector.every(([key, value]) => pod?.metadata?.labels?.[key] === value);
  }).map(({ metadata }) => `${metadata?.name}.${namespace}.svc`).sort().slice(0, limits.maxCertificateServices);
  const notBefore = Math.floor((now - limits.podCertificateBackdateMs) / 1000) * 1000;
  const seconds = Math.min(maxExpirationSeconds, lifetimeSeconds.usual);
  return {
    names: {
      uris: [`spiffe://cluster.local/ns/${namespace}/sa/${serviceAccountName}`],
      dnsNames: hosts.flatMap((host) => [host, `${host}.cluster.local`]),
    },
    notBefore,
    beginRefreshAt: notBefore + Math.floor(seconds / 2) * 1000,
    notAfter: notBefore + seconds * 1000,
  };
}
