import assert from "node:assert/strict";
import { TestHome } from "../e2e/harness.ts";

Deno.test("cluster: certificates rotate and encryption rotate move everything to new keys, and drop the old ones only when asked", async () => {
  await using test = await TestHome.make();
  const small = ["--control-planes", "1", "--workers", "1", "--runtime", "hollow", "--addons", "none"];
  await test.clusterOk("up", ...small, "--encrypt-secrets");
  const keyNames = async () =>
    (await Deno.readTextFile(`${test.home}/clusters/default/config/encryption.yaml`)).match(/(?<=name: )\S+/g) ?? [];
  await test.ok("create", "secret", "generic", "kept", "--from-literal=key=value");

  const formerKubeconfig = `${test.home}/former`;
  await Deno.copyFile(`${test.home}/clusters/default/kubeconfig`, formerKubeconfig);
  const token = (await test.ok("create", "token", "default")).trim();
  const review = JSON.stringify({ apiVersion: "authentication.k8s.io/v1", kind: "TokenReview", spec: { token } });
  await Deno.writeTextFile(`${test.home}/review.json`, review);
  const formerAreAccepted = async () => [
    (await test.kubectl(["--kubeconfig", formerKubeconfig, "get", "nodes"])).code === 0,
    await test.ok("create", "-f", `${test.home}/review.json`, "-o", "jsonpath={.status.authenticated}") === "true",
  ];
  await test.clusterOk("certificates", "rotate");
  assert.deepEqual(await formerAreAccepted(), [true, true]);
  await test.clusterOk("certificates", "rotate", "--drop-old-keys");
  assert.deepEqual(await formerAreAccepted(), [false, false]);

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
