import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import { CompactedSnapshotBuilder } from "../../../store/mvcc/snapshot.ts";
import { type KeyValue, seedMember } from "../../../store/mod.ts";
import { cliPlatform } from "../../host/access/mod.ts";
import { parseSpec } from "../../directory/mod.ts";
import { writeIdentities } from "../../host/pki/mod.ts";
import { ScratchHome, specText } from "../../testing.ts";
import { readClusterFacts } from "./read_clusters.ts";

Deno.test("doctor names each file of a stopped cluster that would keep it from starting", async () => {
  const text = specText("a", { apiServer: { audit: true, encryption: true } });
  const encryption = (provider: string) =>
    `{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration, resources: [{resources: [secrets], providers: [${provider}]}]}`;
  using home = new ScratchHome({
    "a/cluster.json": text,
    "a/kubeconfig": "",
    "kubeconfig": "",
    "a/config/audit-policy.yaml": "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: None}]}",
    "a/config/encryption.yaml": encryption("{identity: {}}"),
  });
  const platform = cliPlatform();
  await writeIdentities(parseSpec(text, "spec"));
  async function* parts() {
    const snapshot = new CompactedSnapshotBuilder({ revision: 5, leases: new Map() });
    const revisions = { createRevision: 2, modRevision: 2, version: 1, lease: 0n };
    snapshot.add({ key: utf8("/registry/secrets/default/s"), value: utf8("{}"), ...revisions } as KeyValue);
    yield snapshot.end();
  }
  const data = "a/data/store-0";
  const member = {
    clusterId: "c",
    id: "store-0",
    memberIds: ["store-0"],
    dataDirectory: `${home.path}/${data}`,
    segmentBytes: 65_536,
  };
  await seedMember(member, { revision: 5, parts }, platform.disk);
  const causes = async () => (await readClusterFacts(platform))[0]?.problems?.map(({ cause }) => cause).join("\n");
  assert.equal(await causes(), "");
  const otherKey = `{aesgcm: {keys: [{name: k, secret: "${new Uint8Array(32).toBase64()}"}]}}`;
  const files = home.files();
  const cases: readonly (readonly [file: string, content: string | null | undefined, expected: RegExp])[] = [
    [`${data}/0000000000000001.wal`, "damaged", /store-0: Cannot use the log/],
    [`${data}/0000000000000001.wal`, null, /it is missing/],
    [`${data}/snapshot-0000000000000001-0000000000000001`, "damaged", /no readable snapshot/],
    ["a/config/audit-policy.yaml", "[", /audit-policy\.yaml/],
    ["a/config/encryption.yaml", null, /encryption\.yaml/],
    ["a/config/encryption.yaml", encryption(otherKey), /secrets\/default\/s/],
    ["a/pki/scheduler.key", null, /lacks scheduler\.key/],
    ["a/pki/sa.key", files["a/pki/ca.key"], /sa\.key does not belong to sa\.pub/],
    ["a/pki/admin.crt", files["a/pki/etcd-client.crt"], /admin\.crt was not issued by ca\.crt/],
    ["a/pki/rotation.json", "{", /rotation\.json/],
    ["kubeconfig", "{", /kubeconfig/],
  ];
  for (const [file, content, expected] of cases) {
    const path = `${home.path}/${file}`;
    const intact = await Deno.readFile(path).catch(() => null);
    await (content === null ? Deno.remove(path) : Deno.writeTextFile(path, content ?? ""));
    assert.match(await causes() ?? "", expected);
    await (intact === null ? Deno.remove(path) : Deno.writeFile(path, intact));
  }
});
