/** Issuing and renewing the certificates of a cluster's components. */
export { completeIdentities, writeIdentities } from "./identities.ts";
export { invalidCertificate, type RenewalResult, renewCertificates } from "./renewal.ts";
