import assert from "node:assert/strict";
import fc from "fast-check";
import { environmentProxyFor } from "./proxy_rules.ts";

function isProxied(url: string, noProxy: string): boolean {
  return environmentProxyFor(new URL(url), { HTTPS_PROXY: "proxy.test:3128", NO_PROXY: noProxy }) !== null;
}

Deno.test("environmentProxyFor() reads NO_PROXY as Go does", () => {
  const exempt = {
    "https://api.a.test": ["*", "a.test", ".a.test", "*.a.test", "b.test, A.TEST:443"],
    "https://a.test:6443": ["a.test", "a.test:6443"],
    "https://192.0.2.7": ["192.0.2.7", "192.0.2.7:443", "192.0.2.0/24"],
    "https://[2001:db8::1]": ["2001:db8:0::1", "[2001:db8::1]:443", "2001:db8::/32"],
    "https://localhost": [""],
    "https://127.8.0.1": [""],
    "https://[::1]": [""],
  };
  const proxied = {
    "https://a.test": ["", ".a.test", "*.a.test", "a.test:80", "est", ":443", "0.0.0.0/0"],
    "https://192.0.2.7": ["2.7", "192.0.2.7:80", "192.0.3.0/24", "192.0.2.0/99", "::/0"],
  };
  for (const [expected, table] of [[false, exempt], [true, proxied]] as const) {
    for (const [url, rules] of Object.entries(table)) {
      for (const rule of rules) assert.equal(isProxied(url, rule), expected, `${url} with ${rule}`);
    }
  }
});

Deno.test("environmentProxyFor() ignores any entry of NO_PROXY that it cannot read, and names no password", () => {
  const entry = fc.string({ unit: fc.constantFrom(..."019af.:/[]%* ") });
  fc.assert(fc.property(entry, (text) => !isProxied("https://192.0.2.7", `${text},192.0.2.7`)), { seed: 1 });
  const proxy = environmentProxyFor(new URL("https://a.test"), { https_proxy: "socks5://ada:secret@proxy.test:1" });
  assert.equal(proxy?.label, "https_proxy=socks5://proxy.test:1");
});
