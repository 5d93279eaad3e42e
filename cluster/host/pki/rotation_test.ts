import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import type { Disk } from "../../../platform/mod.ts";
import { parseSpec } from "../../directory/mod.ts";
import { hostPlatform } from "../../system/mod.ts";
import { readTree, ScratchHome, specText } from "../../testing.ts";
import { kubeconfigText, writeKubeconfig } from "../kubeconfig/mod.ts";
import { writeIdentities } from "./identities.ts";
import { findUnusablePkiFiles } from "./integrity.ts";
import { pemBlocks } from "./pem_blocks.ts";
import { renewCertificates } from "./renewal.ts";
import { dropFormerKeys, readRotationStep, rollRotationForward, switchToNewKeys, trustNewKeys } from "./rotation.ts";

const { disk } = hostPlatform;
const spec = parseSpec(specText("a"), "spec");

async function prepare(home: ScratchHome) {
  await writeIdentities(spec);
  await writeKubeconfig(spec, { merge: true });
  const root = `${home.path}/a`;
  return { root, disk, warn: (line: string) => assert.fail(line), files: () => readTree(`${root}/pki`) };
}

function failingAt(write: number): Disk {
  return {
    ...disk,
    writeFileAtomic: (path, bytes) =>
      --write === 0 ? Promise.reject(new Error("killed")) : disk.writeFileAtomic(path, bytes),
  };
}

Deno.test("a PKI rotation killed within any step is rolled forward, and leaves no old key", async () => {
  using home = new ScratchHome({ "a/cluster.json": specText("a") });
  const site = await prepare(home);
  const before = site.files();
  const steps = { trust: trustNewKeys, switch: switchToNewKeys, drop: dropFormerKeys };
  for (const [name, step] of Object.entries(steps)) {
    await assert.rejects(step({ ...site, disk: failingAt(3) }, "a"), /killed/);
    // The last write is the journal's, so the kubeconfigs are updated twice.
    const { pending } = JSON.parse(site.files()["rotation.json"] ?? "");
    await assert.rejects(
      rollRotationForward({ ...site, disk: failingAt(Object.keys(pending.files).length + 1) }),
      /killed/,
    );
    await rollRotationForward(site);
    assert.equal(await readRotationStep(site.root, disk), name);
    assert.deepEqual(await findUnusablePkiFiles(spec, [], disk), []);
    assert.equal(pemBlocks(site.files()["ca.crt"] ?? "").length, name === "drop" ? 1 : 2);
    for (const value of (await kubeconfigText(spec)).match(/\S{100,}/g) ?? [""]) {
      for (const file of ["kubeconfig", "a/kubeconfig"]) {
        assert.ok(home.files()[file]?.split(/[\s"]/).includes(value), name);
      }
    }
  }
  const after = Object.values(site.files()).join();
  assert.deepEqual(Object.keys(before).filter((file) => after.includes(before[file] ?? "")), []);
});

Deno.test("a certificate renewal during a CA rotation keeps the old CA trusted, and the server's chain to it", async () => {
  using home = new ScratchHome({ "a/cluster.json": specText("a") });
  const site = await prepare(home);
  const former = new X509Certificate(site.files()["ca.crt"] ?? "");
  await trustNewKeys(site, "a");
  await switchToNewKeys(site);
  const { certificates } = await renewCertificates(`${site.root}/pki`, Date.now() + 9.9 * 365 * 86_400_000);
  const chainOf = (file: string) => pemBlocks(site.files()[file] ?? "").map((pem) => new X509Certificate(pem));
  assert.ok([...certificates.values()].includes(site.files()["ca.crt"] ?? ""));
  assert.equal(chainOf("ca.crt")[1]?.fingerprint256, former.fingerprint256);
  const [leaf, link] = chainOf("apiserver.crt");
  assert.ok(link !== undefined && leaf?.verify(link.publicKey) && link.verify(former.publicKey));
});
