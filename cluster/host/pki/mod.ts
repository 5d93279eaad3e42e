/** Issuing and renewing the certificates of a cluster's components. */
export { issueMissingCertificates, reissueEmptyCertificates, writeIdentities } from "./identities.ts";
export { findDamagedPkiFiles, findUnusablePkiFiles, requireIntactPki, signingFiles } from "./integrity.ts";
export { findInvalidCertificate, type RenewalResult, renewCertificates } from "./renewal.ts";
export {
  beginOverlap,
  dropFormerKeys,
  endRotation,
  readRotationStep,
  readSwitchTime,
  rollRotationForward,
  switchToNewKeys,
  trustNewKeys,
} from "./rotation.ts";
export { hasTokenOfOtherKey, tokenKeyIds } from "./token_keys.ts";
