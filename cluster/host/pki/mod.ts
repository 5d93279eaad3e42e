/** Issuing and renewing the certificates of a cluster's components. */
export { completeIdentities, writeIdentities } from "./identities.ts";
export { invalidCertificate, renewCertificates, type Renewed } from "./renewal.ts";
