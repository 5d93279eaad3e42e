/** If "true", startup probes are retried early at first, and emit no Unhealthy Event before half the failure threshold. */
export const quietStartupAnnotation = "sauropod.dev/quiet-startup";
