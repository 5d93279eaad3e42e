export const maxControlPlanes = 7;
export const maxHollowNodes = 5_000;
/** Each worker needs a /24 between 127.S.16.0 and the Service range at 127.S.240.0 (`addresses.ts`). */
export const maxWorkers = 224;

/** The validity period of the cluster's CA certificates, in days. */
export const caValidityDays = 3650;
/** The validity period of component and user certificates, in days. */
export const leafValidityDays = 365;
/** A certificate is renewed when this fraction of its lifetime remains, as kubelets and cert-manager do. */
export const renewalFraction = 1 / 3;
