/** The longest command, in characters, with its here-documents. */
export const maxLineLength = 100_000;
/** A command prints at most this many lines and characters, and then says that the rest is left out. */
export const maxOutputLines = 2_000;
export const maxOutputLength = 200_000;
/** The limits of what one `-f` may name. */
export const maxFileLength = 1_000_000;
export const maxFileObjects = 500;
/** A request without a response fails after this time, as with kubectl's `--request-timeout`. */
export const requestTimeoutMs = 15_000;
/** The interval at which a command that waits reads its objects again. */
export const pollMs = 250;
/** The pause after a disruption budget has refused an eviction. It is kubectl's. */
export const evictionRetryMs = 5_000;
/** How often a write is repeated when another client has changed the object since it was read. */
export const maxConflictRetries = 5;
/** A workload with more replicas gets a warning, because the simulation creates each pod. */
export const maxQuickReplicas = 1_000;
