/**
 * If "true" on a pod, failed startup probes emit no Unhealthy Event until they reach half the failure threshold, so
 * that a normal startup causes no warning.
 */
export const quietStartupAnnotation = "sauropod.dev/quiet-startup";
