/**
 * Seeds the TLS library on a background thread. Otherwise the first key generation or handshake would spend 45 ms
 * gathering entropy from CPU jitter.
 */
export function warmUpEntropy(): void {
  crypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, false, ["sign"]).catch(() => {});
}
