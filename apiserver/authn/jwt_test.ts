import assert from "node:assert/strict";
import { exportJWK, generateKeyPair, SignJWT } from "jose";
import { defaultFeatures } from "../../api/versions/mod.ts";
import type { HttpClient } from "../../platform/mod.ts";
import { limits } from "../limits.ts";
import { VirtualTime } from "../testing.ts";
import type { JwtIssuer } from "./configuration.ts";
import { jwtAuthenticator } from "./jwt.ts";

const url = "https://issuer.test";
const keys = await generateKeyPair("ES256");
const publicKey = await exportJWK(keys.publicKey);

/** An authenticator with an in-memory issuer, at second 1000. */
function setUp(settings: Partial<JwtIssuer> = {}) {
  const state = { now: 1_000_000, kid: "first" };
  const client: Pick<HttpClient, "fetch"> = {
    fetch: async () => Response.json({ issuer: url, jwks_uri: url, keys: [{ ...publicKey, kid: state.kid }] }),
  };
  const time = Object.assign(new VirtualTime(), { now: () => state.now });
  const authenticate = jwtAuthenticator({
    url,
    discoveryUrl: undefined,
    ca: undefined,
    audiences: ["a"],
    required: [],
    claimRules: [],
    userRules: [],
    extra: [],
    username: { claim: "sub", prefix: "p:" },
    groups: null,
    uid: null,
    ...settings,
  }, { clock: time, timers: time, features: defaultFeatures, dial: () => client as HttpClient });
  async function userOf(claims: object = {}) {
    const token = new SignJWT({ iss: url, aud: "a", sub: "u", exp: 2_000, ...claims }).setProtectedHeader({
      alg: "ES256",
      kid: state.kid,
    });
    return (await authenticate(await token.sign(keys.privateKey), []))?.user;
  }
  return { state, userOf };
}

Deno.test("an ID token is valid until just before its expiry, and needs well-formed claims", async () => {
  const { userOf } = setUp({ groups: { claim: "groups", prefix: "g:" } });
  assert.deepEqual(await userOf({ exp: 1_001, groups: "x" }), {
    name: "p:u",
    uid: "",
    groups: ["g:x", "system:authenticated"],
  });
  assert.deepEqual((await userOf({ groups: null }))?.groups, ["system:authenticated"]);
  assert.equal(await userOf({ iss: "other" }), undefined);
  await assert.rejects(userOf({ exp: 1_000 }), /"exp" claim/);
  await assert.rejects(userOf({ exp: 2 ** 63 }), /out of range/);
  await assert.rejects(userOf({ sub: "" }), /names no user/);
  await assert.rejects(userOf({ groups: ["x", 1] }), /list of strings/);
});

Deno.test("an issuer's new key is fetched only after the minimum interval", async () => {
  const { state, userOf } = setUp();
  await userOf();
  state.kid = "second";
  state.now += limits.issuerKeysMs - 1;
  await assert.rejects(userOf(), /verify token/);
  state.now++;
  assert.equal((await userOf())?.name, "p:u");
});

Deno.test("claim rules, user rules and extra mappings work in any pair", async () => {
  const claimRules = [{ expression: "claims.sub == 'u'", message: "wrong subject" }];
  const userRules = [{ expression: "user.username == 'p:u'", message: "wrong name" }];
  const extra = [{ key: "example.com/a", expression: "[claims.sub, '']" }];
  await assert.rejects(setUp({ claimRules, userRules }).userOf({ sub: "v" }), /wrong subject/);
  await assert.rejects(setUp({ userRules, extra }).userOf({ sub: "v" }), /wrong name/);
  assert.deepEqual((await setUp({ claimRules, extra }).userOf())?.extra, { "example.com/a": ["u"] });
  assert.equal((await setUp({ uid: { expression: "claims.sub" } }).userOf())?.uid, "u");
});
