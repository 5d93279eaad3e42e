import assert from "node:assert/strict";
import { type Disk, DiskError } from "../../../platform/mod.ts";
import { endpointsOf, parseHosts } from "./hosts.ts";

Deno.test("parseHosts() reads TOML: lists over several lines, comments, any line ends", () => {
  const text = 'server = "r.example"\n[host."https://b.example"]\n capabilities = [\n "pull",\n "resolve",\n ]\n' +
    '[host."https://a.example"]\n capabilities = ["pull"] # was: "resolve"\n ca = "a.crt" # not "old.crt"\n' +
    '[host."https://a.example".header]\n x = "y"\n';
  for (const end of ["\n", "\r\n", "\r"]) {
    assert.deepEqual(parseHosts(text.replaceAll("\n", end), "hosts.toml"), {
      server: { url: "https://r.example", capabilities: [], authorities: [] },
      hosts: [
        { url: "https://b.example", capabilities: ["pull", "resolve"], authorities: [] },
        { url: "https://a.example", capabilities: ["pull"], authorities: ["a.crt"] },
      ],
      ignored: ["header"],
    });
  }
  assert.throws(() => parseHosts('\nserver = "a', "hosts.toml"), /hosts.toml, line 2/);
  assert.throws(() => parseHosts("[host.a]\nca = 1", "hosts.toml"), /ca must be a string/);
});

Deno.test("registry host lookup skips an unreadable certs.d directory, and reports it", async () => {
  const disk: Pick<Disk, "stat"> = { stat: () => Promise.reject(new DiskError("permission", "denied")) };
  const notes = new Set<string>();
  const options = { note: (text: string) => notes.add(text), ignore: assert.fail, isPush: false };
  const endpoints = await endpointsOf(disk as Disk, ["/etc/docker/certs.d"], "r.example", options);
  assert.deepEqual(endpoints.map(({ url }) => url), ["https://r.example"]);
  assert.deepEqual([...notes], ["/etc/docker/certs.d was skipped: permission denied"]);
});
