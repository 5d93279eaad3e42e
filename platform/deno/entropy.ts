/**
 * A process's first key or TLS handshake costs 45 ms, in which the TLS library gathers entropy from the processor's jitter.
 * This has another thread do that now, while the main one has other work.
 */
export function gatherEntropy(): void {
  crypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, false, ["sign"]).catch(() => {});
}
