export const maxControlPlanes = 7;
export const maxHollowNodes = 5_000;
/** Each has a /24 between 127.S.16.0 and the Services' 127.S.240.0 (`addresses.ts`). */
export const maxWorkers = 224;

/** How long the cluster's authorities are valid, in days. */
export const authorityDays = 3650;
/** How long a certificate of a component, or of a user, is. */
export const leafDays = 365;
/** A certificate is renewed when this part of its time is left: a third, as kubelets and cert-manager do it. */
export const renewalPart = 1 / 3;
