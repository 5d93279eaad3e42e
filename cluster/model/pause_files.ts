/** If this variable is set, each component's process records its pauses for `bench`. */
export const pausesEnvVar = "SAUROPOD_PAUSES";

/** A pause is written this long after it, so that the write does not add to it. */
export const pauseFlushMs = 500;

/** Returns the path, in the cluster's directory, of a file whose lines have a pause's kind, end and length. */
export function pauseFileOf(process: string): string {
  return `run/${process}.pauses`;
}
