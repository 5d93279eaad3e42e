import assert from "node:assert/strict";
import { defaultCorefile } from "../manifests.ts";
import { settingsFromCorefile } from "./configuration.ts";
import { CorefileError } from "./corefile.ts";
import { nameText, parseName } from "./names.ts";
import { rewriteName } from "./rewrite.ts";

function block(lines: string): string {
  return `.:53 {\n${lines}\n}\n`;
}

Deno.test("settingsFromCorefile() parses the default Corefile plus a server block for a stub domain", () => {
  const settings = settingsFromCorefile(`${defaultCorefile}corp.example:53 {\n  forward . 192.0.2.1 192.0.2.2:5353\n}`);
  const [usual, stub] = settings.blocks;
  assert.deepEqual([settings.httpPorts, settings.notes], [[8080, 8181, 9153], []]);
  assert.deepEqual(usual?.cluster?.zones.map(nameText), ["cluster.local.", "in-addr.arpa.", "ip6.arpa."]);
  assert.deepEqual(usual?.forwards[0]?.to, [{ kind: "file", path: "/etc/resolv.conf" }]);
  assert.deepEqual(stub?.zone, ["corp", "example"]);
  assert.deepEqual(stub?.forwards[0]?.to[1], { kind: "server", host: "192.0.2.2", port: 5353 });
});

Deno.test("settingsFromCorefile() reports unsupported directives with their line", () => {
  const refusals: readonly (readonly [string, RegExp])[] = [
    [block("errors\nautopath @kubernetes"), /^Corefile line 3: "autopath" is not served here; what is: errors, /],
    [block("forward . tls://192.0.2.1"), /line 2: "tls:\/\/192\.0\.2\.1" is no server/],
    [block("kubernetes cluster.local {\n  transfer to *\n}"), /line 3: kubernetes has no "transfer" here/],
    [block("cache 30 {"), /has no end/],
    [".:5353 {\n}", /only port 53 is served/],
    [`${block("errors")}${block("errors")}`, /two server blocks for \./],
    [block("rewrite name regex (a+)+b c"), /repeats a group/],
    [block("kubernetes cluster.local {\n multicluster set.example\n }"), /must be zones of kubernetes too/],
    ["", /no server block/],
  ];
  for (const [text, reason] of refusals) {
    assert.throws(
      () => settingsFromCorefile(text),
      (error) => error instanceof CorefileError && reason.test(error.message),
      text,
    );
  }
});

Deno.test("rewriteName() applies the first matching exact, suffix or regex rule", () => {
  const { blocks } = settingsFromCorefile(block([
    "rewrite name exact shop.example.org web.shop.svc.cluster.local",
    "rewrite name suffix .internal .svc.cluster.local answer auto",
    "rewrite name regex (.*)\\.old\\.example {1}.example",
    "rewrite name regex ^(.*)\\.test$ {1}.example",
    "rewrite name prefix staging- live-",
  ].join("\n")));
  const rewritten = (text: string) =>
    nameText(rewriteName(parseName(text) ?? [], blocks[0]?.rewrites ?? [])?.name ?? []);
  assert.equal(rewritten("Shop.example.org"), "web.shop.svc.cluster.local.");
  assert.equal(rewritten("db.shop.internal"), "db.shop.svc.cluster.local.");
  assert.equal(rewritten("a.b.old.example"), "a.b.example.");
  assert.equal(rewritten("a.test"), "a.example.");
  assert.equal(rewritten("staging-db.org"), "live-db.org.");
  assert.equal(rewritten("example.org"), "example.org.");
});
