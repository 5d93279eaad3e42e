import { deepStrictEqual as deepEqual, strictEqual as equal, throws } from "node:assert/strict";
import { addressFromResult, configFiles, parseNetworkConfig, pluginExecutables, pluginStdinJson } from "./config.ts";

const bridge = { type: "bridge", bridge: "cni0", ipam: { type: "host-local", subnet: "10.22.0.0/16" } };
const list = { cniVersion: "1.0.0", name: "pods", plugins: [bridge, { type: "portmap" }] };
const parse = (value: unknown, file = "/etc/cni/net.d/10-pods.conflist") =>
  parseNetworkConfig(JSON.stringify(value), file);

Deno.test("parseNetworkConfig() parses CNI conflists and legacy single-plugin files, and picks the newest supported version", () => {
  deepEqual(parse(list), { name: "pods", version: "1.0.0", plugins: list.plugins, canCheck: true });
  const single = { ...bridge, cniVersion: "0.3.1", name: "old" };
  deepEqual(parse(single, "/x/a.conf"), { name: "old", version: "0.3.1", plugins: [single], canCheck: false });
  equal(parse({ ...list, cniVersions: ["1.0.0", "1.1.0", "9.0.0"] }).version, "1.1.0");
  equal(parse({ ...list, disableCheck: "true" }).canCheck, false);
  deepEqual(pluginExecutables(parse(list)), ["bridge", "host-local", "portmap"]);
  deepEqual(configFiles(["b.conf", "readme", "a.conflist", "0.json", "x.conf.bak"]), [
    "0.json",
    "a.conflist",
    "b.conf",
  ]);
});

Deno.test("parseNetworkConfig() rejects an unusable CNI configuration, with the file and the reason", () => {
  const refuses = (value: unknown, why: RegExp) => throws(() => parse(value), { name: "CniError", message: why });
  throws(() => parseNetworkConfig("{", "/a.conf"), /configuration \/a\.conf is refused: it is no JSON object/);
  refuses([], /10-pods\.conflist is refused: it is no JSON object/);
  refuses({ ...list, name: "../up" }, /its name must be/);
  refuses({ ...list, cniVersion: "0.1.0" }, /cniVersion "0\.1\.0" is not known: use one of 0\.3\.0, /);
  refuses({ ...list, cniVersion: undefined }, /cniVersion "" is not known/);
  refuses({ ...list, plugins: [] }, /at least one/);
  refuses({ ...list, plugins: undefined }, /no list of plugins/);
  refuses({ ...list, plugins: [bridge, { type: "../../bin/sh" }] }, /plug-in 2 needs a type/);
  refuses({ ...list, disableCheck: 1 }, /disableCheck is true or false/);
});

Deno.test("pluginStdinJson() gives each CNI plug-in its list's name and version, and the previous result", () => {
  const network = parse({ ...list, plugins: [{ ...bridge, name: "mine", cniVersion: "0.4.0" }] });
  const [plugin = { type: "" }] = network.plugins;
  deepEqual(JSON.parse(pluginStdinJson(network, plugin, null)), { ...bridge, name: "pods", cniVersion: "1.0.0" });
  deepEqual(JSON.parse(pluginStdinJson(network, plugin, { ips: [] })).prevResult, { ips: [] });
});

Deno.test("addressFromResult() returns the pod's IPv4 address, not that of the host interface", () => {
  const interfaces = [{ name: "cni0" }, { name: "eth0", sandbox: "/proc/7/ns/net" }];
  const ip = (address: string, at?: number) => ({ address, ...(at === undefined ? {} : { interface: at }) });
  equal(
    addressFromResult({ interfaces, ips: [ip("10.22.0.1/16", 0), ip("fd00::2/64", 1), ip("10.22.0.5/16", 1)] }),
    "10.22.0.5",
  );
  equal(addressFromResult({ ips: [ip("10.22.0.6/16")] }), "10.22.0.6");
  equal(addressFromResult({ ips: [] }), null);
  equal(addressFromResult(null), null);
});
