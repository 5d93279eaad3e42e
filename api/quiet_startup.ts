/**
 * "true" on a pod: its startup probes give no Unhealthy Event until half of their failure threshold is used up. A program that
 * is merely starting is no reason for a warning.
 */
export const quietStartupAnnotation = "sauropod.dev/quiet-startup";
