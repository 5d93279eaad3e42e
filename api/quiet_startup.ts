/** If "true", startup probes emit no Unhealthy Event before half the failure threshold, so normal starts are quiet. */
export const quietStartupAnnotation = "sauropod.dev/quiet-startup";
