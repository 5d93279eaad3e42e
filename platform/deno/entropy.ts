/** Seeds the TLS library off-thread, or the first key or handshake would spend 45 ms on entropy from CPU jitter. */
export function warmUpEntropy(): void {
  crypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, false, ["sign"]).catch(() => {});
}
