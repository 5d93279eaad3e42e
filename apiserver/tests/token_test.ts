import assert from "node:assert/strict";
import { exportJWK, generateKeyPair, SignJWT } from "jose";
import { featuresOf, type KubernetesVersion } from "../../api/versions/mod.ts";
import type { HttpClient } from "../../platform/mod.ts";
import { configurationOfFlags, type OidcFlags, parseAuthenticationConfiguration } from "../authn/configuration.ts";
import { parseTokenFile } from "../authn/static_tokens.ts";
import { start, type StartOptions, type TestServer } from "../testing.ts";

const url = "https://issuer.example.com";
const reviews = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
const now = Date.parse("2026-01-01T00:00:00Z") / 1000;

async function whoami(server: TestServer, token: string) {
  const call = { as: null, headers: { authorization: `Bearer ${token}` } };
  const { code, body } = await server.post(reviews, {}, call);
  return code === 201 ? body.status.userInfo : code;
}

/** An OpenID Connect provider without a socket; its keys may change. */
class Provider {
  readonly asked: string[] = [];
  #keys = new Map<string, CryptoKeyPair>();

  async rotate(kid: string): Promise<void> {
    this.#keys = new Map([[kid, await generateKeyPair("ES256", { extractable: true }) as CryptoKeyPair]]);
  }

  async token(claims: Record<string, unknown>, expiresAt = now + 600): Promise<string> {
    const [found] = this.#keys;
    if (found === undefined) throw new Error("no key");
    const [kid, { privateKey }] = found;
    return await new SignJWT({ aud: "cluster", iss: url, ...claims }).setProtectedHeader({ alg: "ES256", kid })
      .setIssuedAt(now).setExpirationTime(expiresAt).sign(privateKey);
  }

  readonly dial = (): HttpClient => ({
    fetch: async (asked, init) => {
      this.asked.push(asked);
      // The endpoint of distributed claims echoes its access token, so that a test chooses the response.
      if (asked === `${url}/claims`) {
        return new Response(new Headers(init?.headers).get("authorization")?.split(" ")[1]);
      }
      if (asked.endsWith("/.well-known/openid-configuration")) {
        return Response.json({ issuer: url, jwks_uri: `${url}/keys` });
      }
      const keys = await Promise.all(
        [...this.#keys].map(async ([kid, { publicKey }]) => ({ ...await exportJWK(publicKey), kid })),
      );
      return Response.json({ keys });
    },
    webSocket: () => Promise.reject(new Error("none")),
    close: () => {},
  });
}

async function withProvider(
  jwt: unknown,
  test: (server: TestServer, provider: Provider) => Promise<void>,
  kubernetesVersion: KubernetesVersion = "1.36",
): Promise<void> {
  const provider = new Provider();
  await provider.rotate("k1");
  const { jwt: issuers } = parseAuthenticationConfiguration({
    apiVersion: "apiserver.config.k8s.io/v1",
    kind: "AuthenticationConfiguration",
    jwt: [jwt],
  });
  const features = featuresOf({ kubernetesVersion });
  const options: StartOptions = { config: { features, authentication: { jwt: issuers } }, dialHttps: provider.dial };
  await using server = await start(options);
  await test(server, provider);
}

const issuer = { url, audiences: ["cluster"] };

Deno.test("an OIDC ID token of a trusted issuer authenticates its user with prefixes; foreign, expired and forged ones are 401", () =>
  withProvider({
    issuer,
    claimMappings: { username: { claim: "sub", prefix: "oidc:" }, groups: { claim: "roles", prefix: "oidc:" } },
    claimValidationRules: [{ claim: "hd", requiredValue: "example.com" }],
  }, async (server, provider) => {
    const claims = { sub: "jane", roles: ["dev", "ops"], hd: "example.com" };
    const jane = { username: "oidc:jane", groups: ["oidc:dev", "oidc:ops", "system:authenticated"] };
    assert.deepEqual(await whoami(server, await provider.token(claims)), jane);
    assert.deepEqual((await whoami(server, await provider.token({ ...claims, roles: "one" }))).groups[0], "oidc:one");
    assert.equal(await whoami(server, await provider.token({ ...claims, hd: "other.com" })), 401);
    assert.equal(await whoami(server, await provider.token({ ...claims, aud: "elsewhere" })), 401);
    assert.equal(await whoami(server, await provider.token({ ...claims, iss: "https://evil.example.com" })), 401);
    assert.equal(await whoami(server, await provider.token(claims, now - 1)), 401);
    assert.deepEqual(await whoami(server, await provider.token({ ...claims, nbf: now + 60 })), jane, "a clock ahead");
    assert.equal(await whoami(server, await provider.token({ ...claims, nbf: now + 61 })), 401);
    assert.equal(await whoami(server, await provider.token({ hd: "example.com" })), 401, "nobody");
    assert.equal(provider.asked.length, 2, "discovery and keys, once");
    // A new key is looked for, but not as often as somebody likes to make one up.
    await provider.rotate("k2");
    const rotated = await provider.token(claims);
    assert.equal(await whoami(server, rotated), 401, "a moment after the last look");
    await server.time.advance(10_000);
    assert.deepEqual(await whoami(server, rotated), jane);
    assert.equal(provider.asked.length, 4);
    const review = await server.post("/apis/authentication.k8s.io/v1/tokenreviews", { spec: { token: rotated } });
    assert.equal(review.body.status.user.username, "oidc:jane");
  }));

Deno.test("OIDC claims are mapped and validated by CEL expressions", () =>
  withProvider({
    issuer,
    claimValidationRules: [{ expression: "claims.level >= 3", message: "the level is too low" }],
    claimMappings: {
      username: { expression: "claims.sub + '@' + claims.realm" },
      groups: { expression: "claims.roles.filter(role, role != 'secret')" },
      uid: { claim: "sub" },
      extra: [{ key: "example.com/tenant", valueExpression: "claims.tenant" }],
    },
    userValidationRules: [{ expression: "!user.username.startsWith('system:')", message: "reserved" }],
  }, async (server, provider) => {
    const claims = { sub: "jane", realm: "x", roles: ["dev", "secret"], level: 3, tenant: "t1" };
    assert.deepEqual(await whoami(server, await provider.token(claims)), {
      username: "jane@x",
      uid: "jane",
      groups: ["dev", "system:authenticated"],
      extra: { "example.com/tenant": ["t1"] },
    });
    assert.equal(await whoami(server, await provider.token({ ...claims, level: 2 })), 401);
    assert.equal(await whoami(server, await provider.token({ ...claims, sub: "system:admin" })), 401);
    const { roles: _roles, ...without } = claims;
    assert.equal(await whoami(server, await provider.token(without)), 401, "an expression that fails lets nobody in");
  }));

Deno.test("the --oidc-* flags map to an authentication configuration: the issuer is the prefix, and an unverified email is rejected", () => {
  const flags = { issuerUrl: url, clientId: "cluster" };
  const issuerOfFlags = (given: OidcFlags) => {
    const [found] = parseAuthenticationConfiguration(configurationOfFlags(given)).jwt;
    assert.ok(found);
    return found;
  };
  assert.deepEqual(issuerOfFlags(flags).username, { claim: "sub", prefix: `${url}#` });
  assert.deepEqual(issuerOfFlags({ ...flags, usernameClaim: "email" }).username, { claim: "email", prefix: "" });
  assert.deepEqual(issuerOfFlags({ ...flags, usernamePrefix: "-" }).username, { claim: "sub", prefix: "" });
  assert.throws(() => issuerOfFlags({ ...flags, issuerUrl: "http://x" }), /URL scheme must be https/);
  return withProvider(
    { issuer, claimMappings: { username: { claim: "email", prefix: "" } } },
    async (server, provider) => {
      const email = "jane@example.com";
      assert.equal((await whoami(server, await provider.token({ email, email_verified: true }))).username, email);
      assert.equal(await whoami(server, await provider.token({ email, email_verified: false })), 401);
    },
  );
});

Deno.test("a token webhook's allow and deny results are cached for two minutes, and a failing webhook authenticates nobody", async () => {
  const asked: string[] = [];
  let broken = false;
  await using server = await start({
    config: { authentication: { webhook: { url: "https://hook.example.com/tokens", ca: undefined } } },
    postHttps: ({ body }) => {
      const { spec } = JSON.parse(body);
      asked.push(spec.token);
      if (broken) return Promise.resolve(new Response("", { status: 500 }));
      const user = { username: "hooked", uid: "7", groups: ["g"], extra: { a: ["b"] } };
      return Promise.resolve(Response.json({ status: spec.token === "good" ? { authenticated: true, user } : {} }));
    },
  });
  const hooked = { username: "hooked", uid: "7", groups: ["g", "system:authenticated"], extra: { a: ["b"] } };
  for (let i = 0; i < 3; i++) {
    assert.deepEqual(await whoami(server, "good"), hooked);
    assert.equal(await whoami(server, "bad"), 401);
  }
  assert.deepEqual(asked, ["good", "bad"]);
  await server.time.advance(120_000);
  broken = true;
  assert.equal(await whoami(server, "good"), 401);
});

Deno.test("a static token file authenticates its users", async () => {
  const file = '# comment\nsecret1,jane,u1,"dev,ops"\nsecret2,bob,u2,\n';
  await using server = await start({ config: { authentication: { tokens: parseTokenFile(file) } } });
  assert.deepEqual(await whoami(server, "secret1"), {
    username: "jane",
    uid: "u1",
    groups: ["dev", "ops", "system:authenticated"],
  });
  assert.deepEqual((await whoami(server, "secret2")).groups, ["system:authenticated"]);
  for (const wrong of ["secret", "secret11", "secret3"]) assert.equal(await whoami(server, wrong), 401);
  assert.throws(() => parseTokenFile("only-a-token"), /line 1/);
});

Deno.test("anonymous requests are allowed only on the configured paths, and get 401 everywhere if disabled", async () => {
  const codes = async (anonymous: { enabled: boolean; paths: string[] }) => {
    await using server = await start({ config: { authentication: { anonymous } } });
    return await Promise.all(
      ["/livez", "/readyz", "/api"].map(async (path) => (await server.get(path, { as: null })).code),
    );
  };
  assert.deepEqual(await codes({ enabled: true, paths: ["/livez"] }), [200, 401, 401]);
  assert.deepEqual(await codes({ enabled: false, paths: [] }), [401, 401, 401]);
  assert.deepEqual(await codes({ enabled: true, paths: [] }), [200, 200, 403], "everywhere, with the rights of nobody");
});

Deno.test("a token that names no audience passes a TokenReview only for the API server's own", async () => {
  const provider = new Provider();
  await provider.rotate("k1");
  const { jwt } = parseAuthenticationConfiguration(configurationOfFlags({ issuerUrl: url, clientId: "cluster" }));
  const webhook = { url: "https://hook.example.com/tokens", ca: undefined };
  await using server = await start({
    config: { authentication: { jwt, webhook, tokens: parseTokenFile("static,jane,u1,") } },
    dialHttps: provider.dial,
    postHttps: ({ body }) => {
      const { token } = JSON.parse(body).spec;
      const status = { authenticated: token.startsWith("hooked"), user: { username: "hooked" } };
      return Promise.resolve(
        Response.json({ status: { ...status, audiences: token === "hooked-vault" ? ["vault"] : [] } }),
      );
    },
  });
  await server.post("/api/v1/namespaces/kube-system/secrets", {
    metadata: { name: "bootstrap-token-abcdef" },
    type: "bootstrap.kubernetes.io/token",
    stringData: { "token-id": "abcdef", "token-secret": "0123456789abcdef", "usage-bootstrap-authentication": "true" },
  });
  const audiencesOf = async (token: string, ...audiences: string[]) =>
    (await server.post("/apis/authentication.k8s.io/v1/tokenreviews", { spec: { token, audiences } })).body.status
      .audiences;
  const [own] = await audiencesOf("static");
  const tokens = ["static", "abcdef.0123456789abcdef", await provider.token({ sub: "jane" }), "hooked"];
  const each = (...audiences: string[]) => Promise.all(tokens.map((token) => audiencesOf(token, ...audiences)));
  assert.deepEqual(await each("vault"), tokens.map(() => undefined));
  assert.deepEqual(await each("vault", own), tokens.map(() => [own]));
  assert.deepEqual(await audiencesOf("hooked-vault", "vault"), ["vault"]);
});

Deno.test("an OIDC token is 401 if its UID is missing or its groups or extras are not strings, and empty results are dropped", () =>
  withProvider({
    issuer,
    claimMappings: {
      username: { claim: "sub", prefix: "" },
      groups: { expression: "claims.roles" },
      uid: { claim: "id" },
      extra: [{ key: "example.com/tenant", valueExpression: "claims.tenant" }],
    },
  }, async (server, provider) => {
    const withClaims = async (more: Record<string, unknown>) =>
      await whoami(server, await provider.token({ sub: "jane", id: "1", roles: ["dev"], tenant: "t", ...more }));
    const wrong = [{ id: undefined }, { id: 1 }, { roles: 1 }, { roles: ["dev", 1] }, { tenant: { a: "b" } }];
    assert.deepEqual(await Promise.all(wrong.map(withClaims)), wrong.map(() => 401));
    assert.deepEqual(await withClaims({ roles: ["", "dev"], tenant: "" }), {
      username: "jane",
      uid: "1",
      groups: ["dev", "system:authenticated"],
    });
  }));

Deno.test("a token webhook is called with the credentials of its kubeconfig", async () => {
  const credentials = { identity: { cert: "CERT", key: "KEY" }, authorization: "Bearer secret" };
  const sent: unknown[] = [];
  await using server = await start({
    config: { authentication: { webhook: { url: "https://hook.example.com/tokens", ca: undefined, ...credentials } } },
    postHttps: ({ identity, authorization }) => {
      sent.push({ identity, authorization });
      return Promise.resolve(Response.json({}));
    },
  });
  await whoami(server, "any");
  assert.deepEqual(sent, [credentials]);
});

const claimMappings = { username: { claim: "name", prefix: "" }, groups: { claim: "roles", prefix: "" } };

Deno.test("a JWT's jti is its credential ID, by which a rule can revoke it", () => {
  const key = "authentication.kubernetes.io/credential-id";
  const userValidationRules = [{ expression: `user.extra[?'${key}'][0].orValue('') != 'JTI=revoked'` }];
  return withProvider({ issuer, claimMappings, userValidationRules }, async (server, provider) => {
    assert.equal(await whoami(server, await provider.token({ name: "a", jti: "revoked" })), 401);
    assert.deepEqual((await whoami(server, await provider.token({ name: "a", jti: "b" }))).extra, { [key]: ["JTI=b"] });
  });
});

Deno.test("a JWT with a mistyped standard claim, or a distributed claim without a source, is refused", () =>
  withProvider({ issuer, claimMappings }, async (server, provider) => {
    for (const claims of [{ sub: 3 }, { nonce: 3 }, { aud: ["cluster", 3] }, { _claim_names: { roles: "a" } }]) {
      assert.equal(await whoami(server, await provider.token({ name: "a", ...claims })), 401);
    }
    assert.equal((await whoami(server, await provider.token({ name: "a", nonce: null }))).username, "a");
  }));

Deno.test("a token's user who is declared anonymous or unauthenticated is not in system:authenticated", () =>
  withProvider({ issuer, claimMappings }, async (server, provider) => {
    for (const claims of [{ name: "system:anonymous" }, { name: "a", roles: ["system:unauthenticated"] }]) {
      assert.equal(await whoami(server, await provider.token(claims)), 403);
    }
  }));

Deno.test("the numbers in a JWT's claims are doubles from 1.34 on", async () => {
  const jwt = { issuer, claimMappings: { username: { expression: "string(claims.ids[0])" } } };
  for (const [version, name] of [["1.33", "12345678"], ["1.34", "1.2345678e+07"]] as const) {
    await withProvider(jwt, async (server, provider) => {
      assert.equal((await whoami(server, await provider.token({ ids: [12345678] }))).username, name);
    }, version);
  }
});

Deno.test("a token webhook's response with a field of the wrong type authenticates nobody", async () => {
  for (const fields of [{ audiences: "other" }, { user: { username: "a", uid: 3 } }]) {
    const status = { authenticated: true, user: { username: "a" }, ...fields };
    await using server = await start({
      config: { authentication: { webhook: { url: "https://hook.example.com/tokens", ca: undefined } } },
      postHttps: () => Promise.resolve(Response.json({ status })),
    });
    assert.equal(await whoami(server, "any"), 401);
  }
});

Deno.test("distributed groups come from their endpoint, which must respond with a valid JWT that has them", () =>
  withProvider({ issuer, claimMappings }, async (server, provider) => {
    const userWith = async (response: string, own = {}) => {
      const source = { endpoint: `${url}/claims`, access_token: response };
      const claims = { name: "a", _claim_names: { roles: "source" }, _claim_sources: { source }, ...own };
      return await whoami(server, await provider.token(claims));
    };
    const roles = ["dev"];
    const groups = [...roles, "system:authenticated"];
    assert.deepEqual((await userWith(await provider.token({ roles }))).groups, groups);
    assert.deepEqual((await userWith("{}", { roles })).groups, groups);
    assert.equal(await userWith("{}"), 401);
    for (const claims of [{}, { roles, aud: "other" }, { roles, iss: "https://other.example.com" }]) {
      assert.equal(await userWith(await provider.token(claims)), 401);
    }
  }));

async function passesRule(expression: string, claims: Record<string, unknown>, version?: KubernetesVersion) {
  let passes = false;
  await withProvider({ issuer, claimMappings, claimValidationRules: [{ expression }] }, async (server, provider) => {
    passes = await whoami(server, await provider.token({ name: "a", ...claims })) !== 401;
  }, version);
  return passes;
}

for (
  const [expression, ...expected] of [
    ["'name' in claims", true, false],
    ["size(claims) > 1", true, false],
    ["claims.inner.a__dash__b == 1", false, true],
    ["has(claims.name) && 'a-b' in claims.inner && size(claims.inner) == 1", true, true],
  ] as const
) {
  Deno.test(`the claim rule ${expression} decides as in 1.33 and in 1.34`, async () => {
    const claims = { inner: { "a-b": 1 } };
    assert.deepEqual(
      [await passesRule(expression, claims, "1.33"), await passesRule(expression, claims, "1.34")],
      expected,
    );
  });
}

Deno.test("an expression on a JWT has the cost limit of a single call", async () => {
  const expression = "dyn(claims.list).all(a, dyn(claims.list).all(b, a + b >= 0.0))";
  assert.equal(await passesRule(expression, { list: Array(370).fill(1) }), true);
  assert.equal(await passesRule(expression, { list: Array(380).fill(1) }), false);
});

Deno.test("a JWT with an overflowing expiry or mistyped distributed claims is refused", () =>
  withProvider({ issuer, claimMappings }, async (server, provider) => {
    const tokens = [
      await provider.token({ name: "a" }, 1e19),
      await provider.token({ name: "a", _claim_names: "roles" }),
      await provider.token({ name: "a", _claim_sources: [] }),
    ];
    assert.deepEqual(await Promise.all(tokens.map((token) => whoami(server, token))), [401, 401, 401]);
  }));

Deno.test("a token webhook's response that is no TokenReview authenticates nobody", async () => {
  const status = { authenticated: true, user: { username: "a" } };
  await using server = await start({
    config: { authentication: { webhook: { url: "https://hook.example.com/tokens", ca: undefined } } },
    postHttps: ({ body }) => Promise.resolve(Response.json({ ...JSON.parse(JSON.parse(body).spec.token), status })),
  });
  const userWith = (fields: unknown) => whoami(server, JSON.stringify(fields));
  assert.deepEqual(await Promise.all([{ kind: "Pod" }, { apiVersion: "v1" }, { spec: 3 }].map(userWith)), [
    401,
    401,
    401,
  ]);
  assert.equal((await userWith({ apiVersion: "authentication.k8s.io/v1beta1" })).username, "a");
});
