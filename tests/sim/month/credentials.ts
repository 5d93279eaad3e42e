/** Real tokens and certificates for a simulated cluster, whose own identities have no dates. */
import { ok } from "node:assert/strict";
import { createPrivateKey, createPublicKey, sign, verify, X509Certificate } from "node:crypto";
import type { Pod } from "../../../api/gen/types.ts";
import { ServiceAccountTokenIssuer } from "../../../apiserver/authn/service_account_tokens.ts";
import type { RestClient } from "../../../client/mod.ts";
import { createAuthority, createSigningKey } from "../../../cluster/host/authority/mod.ts";
import { renewCertificates } from "../../../cluster/host/pki/renewal.ts";
import { CredentialClock } from "../../../kubelet/volumes/credential_clock.ts";
import { createTokens } from "../../../kubelet/volumes/tokens.ts";
import type { Platform } from "../../../platform/mod.ts";

export interface SigningKeys extends Disposable {
  readonly privateKeyPem: string;
  readonly publicKeyPem: string;
}

/** Web Crypto takes real time while virtual time runs on, so until disposal this key's operations finish at once. */
export async function synchronousSigningKeys(): Promise<SigningKeys> {
  const { privateKey: privateKeyPem, publicKey: publicKeyPem } = await createSigningKey();
  const cached = ["importKey", "exportKey", "digest"] as const;
  for (const name of cached) {
    const original = crypto.subtle[name];
    const results = new Map<string, unknown>();
    const call = (args: unknown[]): unknown => Reflect.apply(original, crypto.subtle, args);
    Reflect.set(crypto.subtle, name, (...args: unknown[]) => {
      return results.get(JSON.stringify(args)) ??
        results.set(JSON.stringify(args), call(args)).get(JSON.stringify(args));
    });
  }
  const dsaEncoding = "ieee-p1363";
  const privateKey = createPrivateKey(privateKeyPem);
  const publicKey = createPublicKey(publicKeyPem);
  Reflect.set(crypto.subtle, "sign", async (_algorithm: unknown, _key: unknown, data: Uint8Array) => {
    return Uint8Array.from(sign("sha256", data, { key: privateKey, dsaEncoding })).buffer;
  });
  Reflect.set(crypto.subtle, "verify", async (_: unknown, _key: unknown, signature: Uint8Array, data: Uint8Array) => {
    return verify("sha256", data, { key: publicKey, dsaEncoding }, signature);
  });
  // This fills the caches.
  const tokens = new ServiceAccountTokenIssuer({ privateKeyPem, publicKeyPem, issuer: "" });
  await Promise.all([tokens.publicKeys(), tokens.verify("", 0)]);
  const serviceAccount = { name: "a", uid: "a" };
  await tokens.sign({ namespace: "a", serviceAccount, audiences: [], issuedAt: 0, expiresAt: 1, id: "a" });
  const restore = () => [...cached, "sign", "verify"].forEach((name) => Reflect.deleteProperty(crypto.subtle, name));
  return { privateKeyPem, publicKeyPem, [Symbol.dispose]: restore };
}

/** Keeps a pod's token current with the kubelet's code, as a hollow kubelet mounts none. It runs until its host ends. */
export function holdToken(pod: Pod, client: RestClient, { clock, timers }: Platform): { current: string } {
  const held = { current: "" };
  const tokens = createTokens(client, clock);
  const credentialClock = new CredentialClock(clock, client);
  function refresh(): void {
    if (credentialClock.hasStepped()) tokens.clear();
    tokens.get(pod, "", 3_600).then(({ token }) => held.current = token, () => {})
      .finally(() => timers.schedule(2_000, refresh));
  }
  refresh();
  return held;
}

/** A CA and a certificate in a real directory, renewed by the supervisor's code at the simulated time. */
export class DatedCertificates implements AsyncDisposable {
  renewals = 0;
  readonly #directory = Deno.makeTempDirSync({ prefix: "sauropod-month-" });

  async issue(): Promise<void> {
    const ca = await createAuthority("month");
    const admin = await ca.issue({ commonName: "admin", usage: "client" });
    for (const [name, { cert, key }] of Object.entries({ ca, admin })) {
      await Deno.writeTextFile(`${this.#directory}/${name}.crt`, cert);
      await Deno.writeTextFile(`${this.#directory}/${name}.key`, key);
    }
  }

  /** Asserts that both are valid before a renewal too, since other machines and kubeconfigs hold copies. */
  async check(nowMs: number): Promise<void> {
    const read = (name: string) => new X509Certificate(Deno.readTextFileSync(`${this.#directory}/${name}.crt`));
    const ca = read("ca");
    const admin = read("admin");
    for (const { validFromDate, validToDate, subject } of [ca, admin]) {
      const isValid = validFromDate.getTime() <= nowMs && nowMs <= validToDate.getTime();
      ok(isValid, `${subject} is not valid at ${new Date(nowMs).toISOString()}`);
    }
    ok(admin.verify(ca.publicKey));
    // Certificates are signed by the real Web Crypto, which the token key has replaced.
    const replaced = Object.entries(crypto.subtle);
    for (const [name] of replaced) Reflect.deleteProperty(crypto.subtle, name);
    this.renewals += (await renewCertificates(this.#directory, nowMs)).certificates.size;
    Object.assign(crypto.subtle, Object.fromEntries(replaced));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return Deno.remove(this.#directory, { recursive: true });
  }
}
