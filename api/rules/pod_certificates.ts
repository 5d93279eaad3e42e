/** Validates the clusterTrustBundle and podCertificate sources of projected volumes. */
import { type FieldError, invalid, required } from "../field_errors.ts";
import type { ClusterTrustBundleProjection, PodCertificateProjection } from "../gen/types.ts";
import { validateLabelSelector } from "../labels.ts";
import { keyTypes, lifetimeSeconds } from "../pod_certificates.ts";
import { checkSignerName } from "./certificates.ts";
import { unset, validateLocalNonReservedPath, validateOptionalOneOf, validateQualifiedName } from "./common.ts";

export function validateBundleProjection(source: ClusterTrustBundleProjection, at: string): FieldError[] {
  const { name, signerName, labelSelector, path } = source;
  const errors = unset(path) ? [required(`${at}.path`)] : validateLocalNonReservedPath(path, `${at}.path`);
  if (signerName !== undefined) {
    if (name !== undefined) errors.push(invalid(at, source, "only one of name and signerName may be used"));
    return [
      ...errors,
      ...checkSignerName(signerName, `${at}.signerName`),
      ...validateLabelSelector(labelSelector, `${at}.labelSelector`),
    ];
  }
  if (unset(name)) errors.push(required(at, "either name or signerName must be specified"));
  else if (labelSelector !== undefined) {
    errors.push(invalid(`${at}.labelSelector`, labelSelector, "labelSelector must be unset if name is specified"));
  }
  return errors;
}

export function validateCertificateProjection(source: PodCertificateProjection, at: string): FieldError[] {
  const fields = (["credentialBundlePath", "keyPath", "certificateChainPath"] as const).filter((field) =>
    !unset(source[field])
  );
  const paths = fields.map((field) => source[field]);
  return [
    ...validateSignerAndLifetime(source, at),
    ...validateUserAnnotations(source.userAnnotations, `${at}.userAnnotations`),
    ...validateOptionalOneOf(source.keyType ?? "", `${at}.keyType`, keyTypes),
    ...fields.flatMap((field) => validateLocalNonReservedPath(source[field] ?? "", `${at}.${field}`)),
    ...(new Set(paths).size < paths.length ? [invalid(at, paths, "conflicting duplicate paths")] : []),
    ...(fields.length === 0
      ? [required(at, "specify at least one of credentialBundlePath, keyPath, and certificateChainPath")]
      : []),
  ];
}

/** Validates a certificate's signer and lifetime. `kubernetes.io` signers allow at most one day. */
export function validateSignerAndLifetime(
  terms: { readonly signerName?: string; readonly maxExpirationSeconds?: number },
  at: string,
): FieldError[] {
  const { signerName = "", maxExpirationSeconds: seconds = lifetimeSeconds.usual } = terms;
  const errors = checkSignerName(signerName, `${at}.signerName`);
  const maxSeconds = /(^|\.)kubernetes\.io\//.test(signerName) ? lifetimeSeconds.usual : lifetimeSeconds.most;
  if (seconds >= lifetimeSeconds.least && seconds <= maxSeconds) return errors;
  return [
    ...errors,
    invalid(`${at}.maxExpirationSeconds`, seconds, `must be in the range [${lifetimeSeconds.least}, ${maxSeconds}]`),
  ];
}

export function validateUserAnnotations(
  annotations: Readonly<Record<string, string>> | undefined,
  at: string,
): FieldError[] {
  return Object.keys(annotations ?? {}).flatMap((key) =>
    key.includes("/")
      ? validateQualifiedName(key.toLowerCase(), at)
      : invalid(at, key, 'must be a domain-prefixed key (such as "acme.io/foo")')
  );
}
