import assert from "node:assert/strict";
import { TestHome } from "./harness.ts";

Deno.test("cluster: encryption rotate writes every Secret with a new key, and drops the old ones only when asked", async () => {
  await using test = await TestHome.make();
  const small = ["--control-planes", "1", "--workers", "1", "--runtime", "hollow", "--addons", "none"];
  await test.clusterOk("up", ...small, "--encrypt-secrets");
  const keyNames = async () =>
    (await Deno.readTextFile(`${test.home}/clusters/default/config/encryption.yaml`)).match(/(?<=name: )\S+/g) ?? [];
  await test.ok("create", "secret", "generic", "kept", "--from-literal=key=value");

  assert.match(await test.clusterOk("encryption", "rotate"), /encrypted 1 objects/);
  const kept = await keyNames();
  assert.deepEqual(kept.slice(1), ["key1"]);
  await test.clusterOk("encryption", "rotate", "--drop-old-keys");
  assert.deepEqual((await keyNames()).map((name) => kept.some((each) => each === name)), [false]);
  assert.equal(await test.ok("get", "secret", "kept", "-o", "jsonpath={.data.key}"), btoa("value"));
  assert.doesNotMatch(await test.clusterOk("logs", "apiserver-0"), /cannot be read/);

  // A value whose key is gone stops the rotation before anything changes.
  const path = `${test.home}/clusters/default/config/encryption.yaml`;
  const withoutKey = (await Deno.readTextFile(path)).replace(/(?<=name: )\S+/, "another");
  await Deno.writeTextFile(path, withoutKey);
  const { code, stderr } = await test.cluster(["encryption", "rotate", "--drop-old-keys"]);
  assert.equal(code, 1);
  assert.match(stderr, /^[^{]*no key decrypts \/registry\/secrets\/default\/kept/);
  assert.equal(await Deno.readTextFile(path), withoutKey);
});
