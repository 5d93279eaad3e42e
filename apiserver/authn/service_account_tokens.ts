import { exportJWK, importPKCS8, importSPKI, type JWK, jwtVerify, SignJWT } from "jose";
import { must } from "../../base/assert.ts";
import { encodeBase64Url } from "../../base/base64.ts";
import { asStrings, getPath, text } from "../../api/json_value.ts";
import { serviceAccountUser, type User } from "./user.ts";

export interface ServiceAccountKeys {
  readonly privateKeyPem: string;
  /** The public keys that verify tokens. The first is that of `privateKeyPem`. */
  readonly publicKeyPem: string;
  /** `iss` of tokens, and the default audience. */
  readonly issuer: string;
}

export interface TokenRequest {
  readonly namespace: string;
  readonly serviceAccount: { readonly name: string; readonly uid: string };
  readonly pod?: { readonly name: string; readonly uid: string };
  readonly node?: { readonly name: string; readonly uid: string };
  readonly secret?: { readonly name: string; readonly uid: string };
  readonly audiences: readonly string[];
  /** Seconds since the epoch. */
  readonly issuedAt: number;
  readonly expiresAt: number;
  /** For a token with an extended lifetime, the time by which it should have been refreshed. */
  readonly warnAfter?: number;
  /** The `jti` claim. */
  readonly id: string;
}

/** The claims of a token with a valid signature. The caller checks whether the account and the pod still exist. */
export interface TokenClaims {
  readonly user: User;
  readonly secret: TokenRequest["secret"];
  readonly node: TokenRequest["node"];
  readonly namespace: string;
  readonly serviceAccount: { readonly name: string; readonly uid: string };
  readonly audiences: readonly string[];
}

type Key = Awaited<ReturnType<typeof importPKCS8>>;
type Algorithm = "ES256" | "RS256";

/** Signs and verifies bound service account tokens (KEP-1205). */
export class ServiceAccountTokenIssuer {
  readonly #keys: ServiceAccountKeys;
  #signingKey: Promise<{ key: Key; algorithm: Algorithm }> | undefined;
  #verifyingKeys: Promise<{ key: Key; algorithm: Algorithm }[]> | undefined;
  #publicJwks: Promise<PublicJwk[]> | undefined;

  constructor(keys: ServiceAccountKeys) {
    this.#keys = keys;
  }

  get issuer(): string {
    return this.#keys.issuer;
  }

  async sign(request: TokenRequest): Promise<string> {
    this.#signingKey ??= importWith(importPKCS8, this.#keys.privateKeyPem);
    const { key, algorithm } = await this.#signingKey;
    const { kid } = must((await this.publicKeys())[0], "there is a public key");
    return await new SignJWT({
      "kubernetes.io": {
        namespace: request.namespace,
        serviceaccount: request.serviceAccount,
        ...(request.pod === undefined ? {} : { pod: request.pod }),
        ...(request.node === undefined ? {} : { node: request.node }),
        ...(request.secret === undefined ? {} : { secret: request.secret }),
        ...(request.warnAfter === undefined ? {} : { warnafter: request.warnAfter }),
      },
    }).setProtectedHeader({ alg: algorithm, kid })
      .setIssuer(this.#keys.issuer)
      .setSubject(`system:serviceaccount:${request.namespace}:${request.serviceAccount.name}`)
      .setAudience([...request.audiences])
      .setIssuedAt(request.issuedAt)
      .setNotBefore(request.issuedAt)
      .setExpirationTime(request.expiresAt)
      .setJti(request.id)
      .sign(key);
  }

  publicKeys(): Promise<PublicJwk[]> {
    return this.#publicJwks ??= Promise.all(splitKeys(this.#keys.publicKeyPem).map(publicJwk));
  }

  /** Returns the claims of a valid token for one of `audiences` (default: this API's), or null. `now` is epoch ms. */
  async verify(token: string, now: number, audiences = [this.#keys.issuer]): Promise<TokenClaims | null> {
    this.#verifyingKeys ??= Promise.all(splitKeys(this.#keys.publicKeyPem).map((pem) => importWith(importSPKI, pem)));
    for (const { key, algorithm } of await this.#verifyingKeys) {
      const verified = await jwtVerify(token, key, {
        issuer: this.#keys.issuer,
        audience: audiences,
        algorithms: [algorithm],
        currentDate: new Date(now),
        requiredClaims: ["exp", "sub"],
      }).catch(() => null);
      if (verified !== null) return claimsOf(verified.payload);
    }
    return null;
  }
}

function splitKeys(pem: string): string[] {
  return pem.split(/(?=-----BEGIN )/);
}

function claimsOf(payload: unknown): TokenClaims | null {
  const kubernetesClaims = getPath(payload, "kubernetes.io");
  const namespace = text(getPath(kubernetesClaims, "namespace"));
  const name = text(getPath(kubernetesClaims, "serviceaccount", "name"));
  const uid = text(getPath(kubernetesClaims, "serviceaccount", "uid"));
  if (namespace === "" || name === "" || uid === "") return null;
  if (getPath(payload, "sub") !== `system:serviceaccount:${namespace}:${name}`) return null;
  const audience = getPath(payload, "aud");
  const pod = referenceOf(getPath(kubernetesClaims, "pod"));
  const node = referenceOf(getPath(kubernetesClaims, "node"));
  const binding = { ...(pod && { pod }), ...(node && { node }), id: text(getPath(payload, "jti")) };
  return {
    user: serviceAccountUser(namespace, name, uid, binding),
    namespace,
    serviceAccount: { name, uid },
    secret: referenceOf(getPath(kubernetesClaims, "secret")),
    node,
    audiences: typeof audience === "string" ? [audience] : asStrings(audience),
  };
}

function referenceOf(claim: unknown): { name: string; uid: string } | undefined {
  const name = text(getPath(claim, "name"));
  return name === "" ? undefined : { name, uid: text(getPath(claim, "uid")) };
}

/** Imports a key and detects its algorithm: ES256 for P-256, RS256 for RSA. */
async function importWith(
  from: (pem: string, algorithm: string) => Promise<Key>,
  pem: string,
): Promise<{ key: Key; algorithm: Algorithm }> {
  try {
    return { key: await from(pem, "ES256"), algorithm: "ES256" };
  } catch {
    return { key: await from(pem, "RS256"), algorithm: "RS256" };
  }
}

export interface PublicJwk extends JWK {
  readonly alg: Algorithm;
  readonly kid: string;
  readonly use: "sig";
}

async function publicJwk(pem: string): Promise<PublicJwk> {
  const { key, algorithm } = await importWith((text, alg) => importSPKI(text, alg, { extractable: true }), pem);
  return { ...await exportJWK(key), alg: algorithm, kid: await keyId(pem), use: "sig" };
}

/** Computes the key ID as upstream does: the unpadded base64url SHA-256 of the DER key. */
async function keyId(pem: string): Promise<string> {
  const der = Uint8Array.fromBase64(pem.replace(/-----[^-]+-----|\s/g, "")); // Parses as leniently as the key import.
  return encodeBase64Url(new Uint8Array(await crypto.subtle.digest("SHA-256", der)));
}
