import assert from "node:assert/strict";
import { checkAuthenticationConfiguration } from "./configuration_checks.ts";

const url = "https://issuer.test";

async function faultyFields(configuration: object): Promise<unknown[]> {
  return (await checkAuthenticationConfiguration(configuration)).map((text) => text.split(": ")[1]?.split(".").at(-1));
}

Deno.test("each fault of a JWT authenticator is one warning that names its field", async () => {
  const username = (expression: string, more = {}) => ({ claimMappings: { username: { expression, ...more } } });
  const cases: [object, ...string[]][] = [
    [{ issuer: { url, audienceMatchPolicy: "MatchAny", certificateAuthority: "-----BEGIN CERTIFICATE-----" } }],
    [{ issuer: { url: `${url}?a`, discoveryURL: "https://user@issuer.test" } }, "url", "discoveryURL"],
    [{ issuer: { url, discoveryURL: `${url}/`, audiences: ["a", "a"] } }, "discoveryURL", "audiences[1]"],
    [
      { issuer: { url, audienceMatchPolicy: "All", certificateAuthority: "a" } },
      "audienceMatchPolicy",
      "certificateAuthority",
    ],
    [{ claimValidationRules: [{ claim: "a" }, { claim: "b", message: "m" }] }, "message"],
    [username("claims.sub", { prefix: "" }), "prefix"],
    [username("claims.email + 'a'"), "expression"],
    [username("claims.other.email")],
    [{ ...username("claims.email"), claimValidationRules: [{ expression: "claims.email_verified == true" }] }],
    [{ claimMappings: { extra: [{ key: "example.com/A" }] } }, "key", "valueExpression"],
  ];
  for (const [jwt, ...fields] of cases) {
    assert.deepEqual(await faultyFields({ jwt: [jwt] }), fields, JSON.stringify(jwt));
  }
});

Deno.test("anonymous conditions need anonymous access to be enabled", async () => {
  const conditions = [{ path: "/livez" }];
  assert.deepEqual(await faultyFields({ anonymous: { conditions } }), ["conditions"]);
  for (const anonymous of [{ enabled: false }, { enabled: true, conditions }]) {
    assert.deepEqual(await faultyFields({ anonymous }), []);
  }
});
