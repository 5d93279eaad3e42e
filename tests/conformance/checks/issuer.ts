/** Discovery of the ServiceAccount issuer, as a relying party uses it. */
import assert from "node:assert/strict";
import { createPublicKey, verify } from "node:crypto";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import type { Loose } from "../api.ts";
import { type Check, core, read } from "../helpers.ts";
import { good } from "../lifecycle.ts";

const decode = (text: string) => Uint8Array.fromBase64(text, { alphabet: "base64url" });

export const issuerChecks: Readonly<Record<string, Check>> = {
  async "issuer discovery"(api, namespace) {
    const request = { spec: { audiences: ["relying-party"] } };
    const issued = good(
      await api.call("POST", `${core(namespace)}/serviceaccounts/default/token`, request),
      201,
      "token",
    );
    const [header = "", payload = "", signature = ""] = issued.status.token.split(".");
    const [{ kid, alg }, claims] = [header, payload].map((part) => JSON.parse(fromUtf8(decode(part))));
    const discoveryPath = "/.well-known/openid-configuration";
    const discovery = await read(api, discoveryPath);
    assert.deepEqual([claims.iss, claims.aud], [discovery.issuer, ["relying-party"]]);
    assert.ok(discovery.id_token_signing_alg_values_supported.includes(alg));
    const keysPath = new URL(discovery.jwks_uri).pathname;
    const jwk = (await read(api, keysPath)).keys.find((each: Loose) => each.kid === kid);
    const key = createPublicKey({ key: jwk, format: "jwk" });
    assert.ok(verify("sha256", utf8(`${header}.${payload}`), { key, dsaEncoding: "ieee-p1363" }, decode(signature)));
    for (const path of [discoveryPath, keysPath]) {
      const spec = {
        user: claims.sub,
        groups: ["system:serviceaccounts"],
        nonResourceAttributes: { verb: "get", path },
      };
      const review = await api.call("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", { spec });
      assert.equal(good(review, 201, "review").status.allowed, true, `a ServiceAccount may read ${path}`);
    }
  },
};
