import assert from "node:assert/strict";
import { parseYaml } from "../../../api/codec/mod.ts";
import type { Json } from "../../../api/json_value.ts";
import { parseAuthenticationConfiguration, parseTokenWebhook } from "../../../apiserver/mod.ts";
import { type OptionsWithFiles, readApiServerUpFlags } from "./api_server_options.ts";

async function read(option: string, content: Json, besides: Record<string, string> = {}): Promise<OptionsWithFiles> {
  const directory = await Deno.makeTempDir();
  try {
    for (const [name, text] of Object.entries({ ...besides, given: JSON.stringify(content) })) {
      await Deno.writeTextFile(`${directory}/${name}`, text);
    }
    return await readApiServerUpFlags({ [option]: `${directory}/given` });
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

const issuer = { url: "https://127.0.0.1:1", audiences: ["a"] };
const username = { claim: "sub", prefix: "" };
const email = { username: { expression: "claims.email" } };

function configuration(jwt: Json): Json {
  return {
    apiVersion: "apiserver.config.k8s.io/v1beta1",
    kind: "AuthenticationConfiguration",
    jwt: [{ issuer, claimMappings: { username }, ...jwt }],
  };
}

function extra(...keys: string[]): Json {
  return { claimMappings: { username, extra: keys.map((key) => ({ key, valueExpression: "claims.a" })) } };
}

/** kube-apiserver 1.34 starts with exactly those that expect no warning. */
const cases: readonly (readonly [jwt: Json, warning: RegExp])[] = [
  [extra("example.com/a", "notk8s.io/a"), /^$/],
  [
    { claimMappings: email, claimValidationRules: [{ expression: "claims.?email_verified.orValue(true) == true" }] },
    /^$/,
  ],
  [{ claimMappings: email }, /email_verified must be used/],
  [extra("authentication.kubernetes.io/a"), /reserved/],
  [extra("a"), /domain-prefixed/],
  [extra("example.com/A"), /lowercase/],
  [extra("example.com/a", "example.com/a"), /extra\[1\]\.key: Duplicate/],
  [{ claimValidationRule: [] }, /claimValidationRule: .*unknown field/],
  [{ claimValidationRules: [{ claim: "a", expression: "true" }] }, /expression: .*when claim is set/],
  [{ claimValidationRules: [{ expression: "true", requiredValue: "a" }] }, /requiredValue: /],
  [{ userValidationRules: [{ expression: "1 +" }] }, /compilation failed/],
  [{ claimValidationRules: [{ expression: "claims.roles.all(r, r != '')" }] }, /cannot be range/],
  [{ claimValidationRules: [{ expression: "dyn(claims.roles).all(r, r != '')" }] }, /^$/],
  [{ claimValidationRules: [{ expression: "claims.email_verified" }] }, /must evaluate to bool/],
  [{ userValidationRules: [{ expression: "user.name != ''" }] }, /undefined field 'name'/],
  [{ userValidationRules: [{ expression: "user.groups.all(g, g in user.extra['a'])" }] }, /^$/],
  [{ claimMappings: { username: { expression: "claims.sub", prefix: "" } } }, /username\.prefix: /],
  [{ issuer: { ...issuer, url: `${issuer.url}?a` } }, /a query/],
  [{ issuer: { ...issuer, discoveryURL: `${issuer.url}/` } }, /must be different/],
  [{ issuer: { ...issuer, audiences: ["a", "a"], audienceMatchPolicy: "MatchAny" } }, /audiences\[1\]: Duplicate/],
  [{ issuer: { ...issuer, audienceMatchPolicy: "MatchAll" } }, /audienceMatchPolicy: /],
  [{ issuer: { ...issuer, certificateAuthority: "ca.crt" } }, /in PEM/],
];

Deno.test("an authentication configuration that Kubernetes refuses gets a warning", async () => {
  for (const [jwt, expected] of cases) {
    const { warnings = [] } = await read("authenticationConfig", configuration(jwt));
    assert.match(warnings.join("\n"), expected);
  }
});

Deno.test("a validation rule that checks nothing is refused for a new cluster, and still read for an existing one", async () => {
  for (const list of ["claimValidationRules", "userValidationRules"]) {
    const content = configuration({ [list]: [{ message: "a" }] });
    await assert.rejects(read("authenticationConfig", content), /Rules\[0\].*Required value/);
    assert.equal(parseAuthenticationConfiguration(content).jwt.length, 1);
  }
});

Deno.test("the stored kubeconfig of a token webhook has its current context's credentials, also those from files", async () => {
  const url = "https://hook.example.com/";
  async function webhookOf(user: Json, context = "c") {
    const { files } = await read("authenticationTokenWebhookConfigFile", {
      "current-context": context,
      contexts: [{ name: "c", context: { cluster: "hook", user: "u" } }],
      clusters: [
        { name: "first", cluster: { server: `${url}first` } },
        { name: "hook", cluster: { server: url, "certificate-authority": "ca" } },
      ],
      users: [{ name: "u", user }],
    }, { ca: "CA", cert: "CERT", token: "secret\n" });
    return parseTokenWebhook(parseYaml(files.get("token-webhook.yaml") ?? "").value);
  }
  assert.deepEqual(
    await webhookOf({ "client-certificate": "cert", "client-key-data": btoa("KEY"), tokenFile: "token" }),
    { url, ca: "CA", identity: { cert: "CERT", key: "KEY" }, authorization: "Bearer secret" },
  );
  assert.equal((await webhookOf({ username: "a", password: "b" })).authorization, `Basic ${btoa("a:b")}`);
  assert.deepEqual(await webhookOf({ token: "secret" }, ""), { url: `${url}first`, ca: undefined });
  await assert.rejects(webhookOf({ tokenFile: "absent" }), /absent/);
});
