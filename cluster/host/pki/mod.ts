/** Issuing and renewing the certificates of a cluster's components. */
export { completeIdentities, writeIdentities } from "./identities.ts";
export { damagedPki, requireIntactPki } from "./integrity.ts";
export { invalidCertificate, type RenewalResult, renewCertificates } from "./renewal.ts";
