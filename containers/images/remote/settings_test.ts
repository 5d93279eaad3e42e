import assert from "node:assert/strict";
import { utf8 } from "../../../base/bytes.ts";
import { push, simRegistry, simStore, simTest } from "../test_registry.ts";
import { tarOf } from "../testing.ts";
import { authFields, savedCredentials } from "./credentials.ts";
import { endpointsOf, hostKeys } from "./hosts.ts";

/** Values for the keys that we read, and for containerd's others. */
const hostValues: Readonly<Record<string, readonly string[]>> = {
  ca: ['"own.pem"'],
  capabilities: ['["pull"]', '["Resolve"]', '["push"]', '["pull", "resolve", "fetch"]'],
  override_path: ["true", '"true"'],
  skip_verify: ["true", '"true"'],
  client: ['"client.pem"'],
  header: ['{ x = "y" }'],
  dial_timeout: ['"1s"'],
  misspelt: ["1"],
};

simTest("each key of hosts.toml changes the endpoints, gets a note, or is refused", async (world) => {
  const { disk } = world.host("node").platform;
  await disk.mkdir("/certs.d/hub_5000_");
  await disk.writeFileAtomic("/certs.d/hub_5000_/own.pem", utf8("a certificate"));
  async function outcome(top: string, host: string, isPush = false): Promise<unknown> {
    const text = `server = "https://hub/s"\n${top}\n[host."https://mirror/m"]\n${host}\n`;
    await disk.writeFileAtomic("/certs.d/hub_5000_/hosts.toml", utf8(text));
    const notes: string[] = [];
    const options = { note: assert.fail, ignore: (note: string) => notes.push(note), isPush };
    return [await endpointsOf(disk, ["/certs.d"], "hub:5000", options).catch(String), notes];
  }
  assert.deepEqual(hostKeys.filter((key) => hostValues[key] === undefined), [], "a new key needs a value here");
  const plain = await outcome("", "");
  for (const [key, values] of Object.entries(hostValues)) {
    for (const line of values.map((value) => `${key} = ${value}`)) {
      assert.notDeepEqual(await outcome(line, ""), plain, line);
      assert.notDeepEqual(await outcome("", line), plain, `${line} of a mirror`);
    }
  }
  assert.match(String(await outcome("", 'capabilities = ["pull", "resolve", "push"]', true)), /to no mirror/);
  await disk.writeFileAtomic("/certs.d/hub_5000_/client.cert", utf8(""));
  assert.match(String(await outcome("", "")), /client.cert is ignored/);
});

simTest(
  "a pull honours override_path and the capabilities of hosts.toml, and reports its other keys",
  async (world) => {
    const asked: string[] = [];
    const mirror = await simRegistry(world, "mirror", (request, answer) => {
      asked.push(new URL(request.url).pathname.split("/").slice(0, 5).join("/"));
      return answer(request);
    });
    const hub = await simRegistry(world, "hub");
    const layers = [tarOf([{ path: "a" }])];
    await push(mirror, { name: "cache/app", layers });
    await push(hub, { name: "other", layers });
    const file = 'server = "http://hub:5000"\ncapabilities = ["push"]\n' +
      '[host."http://mirror:5000/v2/cache"]\noverride_path = true\ndial_timeout = "1s"';
    const store = await simStore(world.host("node"), { "hub:5000": file });
    const notes: string[] = [];
    await store.pull("hub:5000/app", { onNote: (note) => notes.push(note) });
    assert.deepEqual([...new Set(asked)], ["/v2/cache/app/manifests", "/v2/cache/app/blobs"]);
    assert.deepEqual(notes, ["/certs.d/hub:5000/hosts.toml: dial_timeout is ignored"]);
    await assert.rejects(store.pull("hub:5000/other"), { kind: "notFound" });
  },
);

simTest("each field of config.json about a registry changes the credentials, or gets a note", async (world) => {
  const { platform } = world.host("node");
  async function outcome(config: unknown): Promise<unknown> {
    await platform.disk.writeFileAtomic("/config.json", utf8(JSON.stringify(config)));
    const notes: string[] = [];
    return [await savedCredentials(platform, { path: "/config.json", env: {} }, "hub", (it) => notes.push(it)), notes];
  }
  const login = { username: "me", password: "secret" };
  const plain = await outcome({ auths: { hub: login } });
  assert.deepEqual(plain, [login, []]);
  assert.deepEqual(await outcome({ auths: { "https://hub/any/path": login } }), plain);
  for (const field of [...authFields, "registrytoken", "misspelt"]) {
    assert.notDeepEqual(await outcome({ auths: { hub: { ...login, [field]: btoa("a:b") } } }), plain, field);
  }
  const others = [{ credsStore: "absent" }, { credsStore: "a b" }, { credHelpers: { hub: "x" } }, {
    HttpHeaders: { a: "b" },
  }];
  for (const other of others) assert.notDeepEqual(await outcome({ auths: { hub: login }, ...other }), plain);
  assert.match(String(await outcome({ auths: { hub: { auth: "%" } } })), /cannot use auth of the login for hub/);
  assert.match(String(await outcome({ auths: { "hub/team": login } })), /hub\/team is ignored/);
});
