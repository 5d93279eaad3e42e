import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { parse } from "yaml";
import { CliError } from "../../system/errors.ts";
import { addContext } from "./context_text.ts";
import {
  kubeconfigText,
  removeKubeconfig,
  renewInKubeconfigs,
  requireMergeable,
  writeKubeconfig,
} from "./kubeconfig_file.ts";
import { createAuthority, createSigningKey } from "../authority/mod.ts";
import type { ClusterSpec } from "../../model/spec.ts";

const spec: ClusterSpec = {
  version: 1,
  name: "x",
  clusterId: "c",
  controlPlanes: 1,
  workers: 1,
  runtime: "hollow",
  hollowNodes: 0,
  timers: "fast",
  slice: 1,
  port: 6443,
};
const theirs = "# mine\r\ncontexts: []\r\nclusters:   null\r\n";
const { privateKey: key } = await createSigningKey();
const has = (text: string) => text.includes("sauropod-x");

/** A home with a cluster's certificates, and `KUBECONFIG` as the test wants it. */
class Home implements AsyncDisposable {
  readonly path = Deno.makeTempDirSync({ prefix: "sauropod-kubeconfig-" });
  readonly #before = ["SAUROPOD_HOME", "KUBECONFIG"].map((name) => [name, Deno.env.get(name)] as const);

  constructor(...kubeconfigs: string[]) {
    Deno.env.set("SAUROPOD_HOME", `${this.path}/home`);
    Deno.env.set("KUBECONFIG", kubeconfigs.map((name) => `${this.path}/${name}`).join(":"));
    Deno.mkdirSync(`${this.path}/home/x/pki`, { recursive: true });
    for (const file of ["ca.crt", "admin.crt"]) this.write(`home/x/pki/${file}`, file);
    this.write("home/x/pki/admin.key", key);
  }

  write(name: string, text: string | Uint8Array): void {
    if (typeof text === "string") Deno.writeTextFileSync(`${this.path}/${name}`, text);
    else Deno.writeFileSync(`${this.path}/${name}`, text);
  }

  read(name: string): string {
    return Deno.readTextFileSync(`${this.path}/${name}`);
  }

  names(): string[] {
    return [...Deno.readDirSync(this.path)].map((entry) => entry.name).filter((name) => name !== "home").sort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const [name, value] of this.#before) value === undefined ? Deno.env.delete(name) : Deno.env.set(name, value);
    await Deno.remove(this.path, { recursive: true });
  }
}

Deno.test("writeKubeconfig() follows a symbolic link and keeps permissions; removeKubeconfig() leaves the same bytes", async () => {
  await using home = new Home("config");
  Deno.mkdirSync(`${home.path}/dotfiles`);
  home.write("dotfiles/kube", theirs);
  Deno.chmodSync(`${home.path}/dotfiles/kube`, 0o640);
  Deno.symlinkSync("dotfiles/kube", `${home.path}/config`);
  await writeKubeconfig(spec, { merge: true });
  assert.ok(Deno.lstatSync(`${home.path}/config`).isSymlink);
  assert.ok(has(home.read("dotfiles/kube")));
  assert.equal((Deno.statSync(`${home.path}/config`).mode ?? 0) & 0o777, 0o640);
  await writeKubeconfig(spec, { merge: true });
  assert.deepEqual(await removeKubeconfig("x"), []);
  assert.equal(home.read("config"), theirs);
  assert.deepEqual(home.names(), ["config", "dotfiles"]);
});

Deno.test("a hard-linked kubeconfig grows and shrinks in place, under both of its names", async () => {
  await using home = new Home("config");
  home.write("config", theirs);
  Deno.linkSync(`${home.path}/config`, `${home.path}/other`);
  await writeKubeconfig(spec, { merge: true });
  assert.ok(has(home.read("other")));
  assert.deepEqual(await removeKubeconfig("x"), []);
  assert.equal(home.read("other"), theirs);
  assert.deepEqual(home.names(), ["config", "other"]);
});

Deno.test("the first existing file in KUBECONFIG gets the context, and removal restores every file", async () => {
  await using home = new Home("a", "b", "c");
  home.write("b", theirs);
  home.write("c", theirs);
  await writeKubeconfig(spec, { merge: true });
  assert.deepEqual([home.names(), has(home.read("b")), home.read("c")], [["b", "c"], true, theirs]);
  home.write("a", theirs);
  await writeKubeconfig(spec, { merge: true });
  assert.deepEqual([has(home.read("a")), has(home.read("b"))], [true, false], "one file has it");
  assert.deepEqual(await removeKubeconfig("x"), []);
  assert.deepEqual([home.read("a"), home.names()], [theirs, ["a", "b", "c"]]);
});

Deno.test("if no file in KUBECONFIG exists, the last is created, and later deleted unless it has other entries", async () => {
  await using home = new Home("a", "new/b");
  await writeKubeconfig(spec, { merge: true });
  assert.equal((Deno.statSync(`${home.path}/new/b`).mode ?? 0) & 0o777, 0o600);
  await removeKubeconfig("x");
  assert.deepEqual([...Deno.readDirSync(`${home.path}/new`)], []);
  await writeKubeconfig(spec, { merge: true });
  home.write("new/b", home.read("new/b").replace("clusters:", "clusters:\n  - name: other\n    cluster: {}"));
  await removeKubeconfig("x");
  assert.match(home.read("new/b"), /other/);
});

Deno.test("requireMergeable() refuses a kubeconfig that cannot be edited safely, with a one-sentence error and no change", async () => {
  await using home = new Home("config");
  const cases: [string | Uint8Array, RegExp][] = [
    [Buffer.from(theirs, "utf16le"), /config: it is in UTF-16 without a byte-order mark$/],
    [new Uint8Array([0x23, 0xe9, 0x0a]), /config: line 1: not in UTF-8 \(byte E9\)$/],
    ["clusters: []\nclusters: []\n", /config: Map keys must be unique/],
    ["clusters: [\n", /^Cannot change the kubeconfig /],
  ];
  for (const [content, message] of cases) {
    home.write("config", content);
    const before = Deno.readFileSync(`${home.path}/config`);
    await assert.rejects(
      requireMergeable("x", null),
      (error) => error instanceof CliError && message.test(error.message),
    );
    assert.deepEqual(await removeKubeconfig("x"), [], "it never had the context");
    assert.deepEqual(Deno.readFileSync(`${home.path}/config`), before);
  }
  Deno.removeSync(`${home.path}/config`);
  Deno.mkdirSync(`${home.path}/config`);
  await assert.rejects(requireMergeable("x", null), /config: .*directory/i);
});

Deno.test("removeKubeconfig() reports the entries that it could not remove", async () => {
  await using home = new Home("config");
  home.write("config", theirs);
  await writeKubeconfig(spec, { merge: true });
  home.write("config", home.read("config") + "users: []\n");
  const [problem] = await removeKubeconfig("x");
  assert.match(problem ?? "", /config: Map keys must be unique.*It may still name the context sauropod-x$/);
});

Deno.test("kubeconfigText() writes the client key in a format that every client can read", async () => {
  await using _ = new Home("config");
  const data = /client-key-data: (\S+)/.exec(await kubeconfigText(spec))?.[1] ?? "";
  assert.match(atob(data), /^-----BEGIN EC PRIVATE KEY-----\n/);
});

Deno.test("renewInKubeconfigs() replaces only the certificates, and removal still restores the original text", async () => {
  await using home = new Home("config");
  home.write("config", theirs);
  await writeKubeconfig(spec, { merge: true });
  const switched = home.read("config").replace("current-context: sauropod-x", "current-context: other");
  home.write("config", switched);
  await renewInKubeconfigs(`${home.path}/home/x`, new Map([["admin.crt", "renewed"]]));
  assert.equal(home.read("config"), switched.replace(btoa("admin.crt"), btoa("renewed")));
  assert.ok(home.read("home/x/kubeconfig").includes(btoa("renewed")));
  home.write("config", home.read("config").replace("current-context: other", "current-context: sauropod-x"));
  await removeKubeconfig("x");
  assert.equal(home.read("config"), theirs);
});

Deno.test("same-named kubeconfig entries that another program wrote are neither replaced nor removed, in any KUBECONFIG file", async () => {
  const realKind = btoa((await createAuthority("kubernetes")).cert);
  const foreign = [
    `clusters: [{name: sauropod-x, cluster: {certificate-authority-data: ${realKind}}}]`,
    "clusters: [{name: sauropod-x, cluster: {certificate-authority: /ca.crt}}]",
    "users: [{name: sauropod-x, user: {token: only-copy}}]",
    "contexts: [{name: sauropod-x, context: {cluster: production, user: me}}]",
  ];
  for (const text of foreign) {
    for (const file of ["a", "b"]) {
      await using home = new Home("a", "b");
      home.write("a", theirs);
      home.write(file, text);
      const before = [home.read("a"), home.read(file)];
      await assert.rejects(requireMergeable("x", null), /entry named sauropod-x that Sauropod did not write/);
      await assert.rejects(writeKubeconfig(spec, { merge: true }), /did not write/);
      assert.deepEqual(await removeKubeconfig("x"), []);
      assert.deepEqual([home.read("a"), home.read(file)], before, text);
    }
  }
});

Deno.test("requireMergeable() recognizes the context of a kind cluster that is not created yet", async () => {
  await using home = new Home("config");
  home.write("config", "users: [{name: kind-demo, user: {token: only-copy}}]");
  await assert.rejects(requireMergeable("kind-demo", null, "demo"), /entry named kind-demo/);
});

Deno.test("a same-named kubeconfig entry of another Sauropod cluster is replaced on create, but left alone on removal", async () => {
  await using home = new Home("config");
  const ca = btoa((await createAuthority("sauropod-x-ca")).cert);
  const text = `clusters: [{name: sauropod-x, cluster: {certificate-authority-data: ${ca}}}]\n`;
  home.write("config", text);
  await removeKubeconfig("x");
  assert.equal(home.read("config"), text);
  await writeKubeconfig(spec, { merge: true });
  assert.ok(!home.read("config").includes(ca));
});

Deno.test("writeKubeconfig() keeps the namespace that the user has chosen", async () => {
  await using home = new Home("config");
  await writeKubeconfig(spec, { merge: true });
  home.write("config", home.read("config").replace(/( +)user: sauropod-x\n/, "$&$1namespace: shop\n"));
  await writeKubeconfig(spec, { merge: true });
  assert.match(home.read("config"), /namespace\W+shop/);
});

Deno.test("a UTF-16 kubeconfig keeps its encoding when the context is added and removed", async () => {
  const little = Buffer.from(`\uFEFF# Zoë\r\n${theirs}`, "utf16le");
  for (const [encoding, bytes] of [["utf-16le", little], ["utf-16be", Buffer.from(little).swap16()]] as const) {
    await using home = new Home("config");
    home.write("config", bytes);
    await writeKubeconfig(spec, { merge: true });
    assert.ok(has(new TextDecoder(encoding).decode(Deno.readFileSync(`${home.path}/config`))));
    await removeKubeconfig("x");
    assert.ok(bytes.equals(Deno.readFileSync(`${home.path}/config`)));
  }
});

Deno.test("removing a cluster restores the same-named kubeconfig context that it replaced, if that other cluster still runs", async () => {
  using api = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const { cert } = await createAuthority("sauropod-x-ca");
  const other = {
    name: "sauropod-x",
    server: `https://127.0.0.1:${api.addr.port}`,
    ca: cert,
    cert,
    key,
    namespace: "a",
  };
  const text = addContext("# mine\n", other).text;
  for (const file of ["first", "second"]) {
    await using home = new Home("first", "second");
    home.write("first", "# mine\n");
    home.write(file, text);
    await writeKubeconfig(spec, { merge: true });
    await writeKubeconfig(spec, { merge: true });
    assert.match(home.read("first"), /127.0.0.1:6443/);
    await removeKubeconfig("x");
    assert.deepEqual(parse(home.read(file)), parse(text));
  }
});

Deno.test("removeKubeconfig() does not restore the replaced context of a cluster that is no longer running", async () => {
  const api = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  api.close();
  const { cert } = await createAuthority("sauropod-x-ca");
  await using home = new Home("config");
  const gone = { name: "sauropod-x", server: `https://127.0.0.1:${api.addr.port}`, ca: cert, cert, key };
  home.write("config", addContext(null, gone).text);
  await writeKubeconfig(spec, { merge: true });
  await removeKubeconfig("x");
  assert.ok(!has(home.read("config")));
});
