/** Takes every directive and option from the DNS server's tables, and shows its effect on a running server, or its note. */
import assert from "node:assert/strict";
import { directives } from "../../addons/dns/core/configuration.ts";
import { matchTypes } from "../../addons/dns/core/configuration_rewrite.ts";
import type { RecordType } from "./wire.ts";
import { simulateDns } from "./sauropod.ts";

type Dns = Awaited<ReturnType<typeof simulateDns>>;
type Probe = (dns: Dns) => Promise<unknown>;

/** Asks the queries in turn. A number waits for that many seconds. */
function asks(...steps: (string | number)[]): Probe {
  return async (dns) => {
    const seen: unknown[] = [];
    for (const step of steps) {
      const [name, type = "A"] = String(step).split(" ");
      if (typeof step === "number") await dns.wait(step * 1000);
      else seen.push(await dns.ask({ name: `${name}.`, type: type as RecordType }));
    }
    return seen;
  };
}

function logs(query: string): Probe {
  return (dns) => asks(query)(dns).then(() => dns.logLines.length);
}

const web = "web.shop.svc.cluster.local";
const up = "forward . 127.0.0.11";
const cluster = "kubernetes cluster.local";
const entry = "hosts {\n192.0.2.7 a.example\n";
const changesFile: Probe = (dns) =>
  dns.write("/etc/hosts", "192.0.2.1 a.example").then(() => asks(6, "a.example")(dns));

/** The lines of a server block, in which the probe must notice whether the part between « and » is there. */
const examples: Readonly<Record<string, readonly [string, Probe]>> = {
  "errors": ["«errors»\nforward . 127.0.0.99", logs("a.example")],
  "log": [`«log»\n${cluster}`, logs(web)],
  "log class": [`log {\n«class denial»\n}\n${cluster}`, logs(web)],
  "health": ["«health»", (dns) => dns.status(8080, "/health")],
  "health lameduck": [`health {\n«lameduck 9s»\n}\n${cluster}`, (dns) => (dns.server.stop(), asks(5, web)(dns))],
  "ready": ["«ready :8000»", (dns) => dns.status(8000, "/ready")],
  "prometheus": ["«prometheus»", (dns) => dns.status(9153, "/metrics")],
  "kubernetes": [`«${cluster}»`, asks(web)],
  "kubernetes pods": [`${cluster} {\n«pods insecure»\n}`, asks("10-1-1-1.shop.pod.cluster.local")],
  "kubernetes ttl": [`${cluster} {\n«ttl 9»\n}`, asks(web)],
  "kubernetes endpoint_pod_names": [`${cluster} {\n«endpoint_pod_names»\n}`, asks("db-x.db.shop.svc.cluster.local")],
  "kubernetes ignore": [`${cluster} {\n«ignore empty_service»\n}`, asks("idle.shop.svc.cluster.local")],
  "kubernetes multicluster": [`${cluster} {\n«multicluster cluster.local»\n}`, asks(web)],
  "kubernetes namespaces": [`${cluster} {\n«namespaces bank»\n}`, asks(web)],
  "kubernetes fallthrough": [`${cluster} {\n«fallthrough»\n}\n${up}`, asks("a.cluster.local")],
  "forward": [`«forward example 127.0.0.21»\n${up}`, asks("a.example")],
  "forward except": [`${up} {\n«except example»\n}`, asks("a.example")],
  "forward force_tcp": [`${up} {\n«force_tcp»\n}`, asks("a.example")],
  "forward policy": [`${up} 127.0.0.21 {\npolicy sequential\n«policy round_robin»\n}`, asks("a.example", "b.example")],
  "forward max_concurrent": [`${up} {\n«max_concurrent 1»\n}`, (dns) => {
    void dns.send({ name: "slow.example.", type: "A" });
    return asks(1, "a.example")(dns);
  }],
  "cache": [`«cache»\n${up}`, asks("a.example", "a.example")],
  "cache success": [`cache {\n«success 5000 9»\n}\n${up}`, asks("a.example")],
  "cache denial": [`cache {\n«denial 5000 9»\n}\n${up}`, asks("missing.example")],
  "cache disable": [`cache {\n«disable success example»\n}\n${up}`, asks("a.example", "a.example")],
  "cache servfail": [`cache {\n«servfail 0s»\n}\n${up}`, asks("fail.example", "fail.example")],
  "cache serve_stale": [`cache 9 {\n«serve_stale»\n}\n${up}`, asks("a.example", 10, "a.example")],
  "cache serve_stale verify": [`cache 9 {\nserve_stale 1h «verify»\n}\n${up}`, asks("a.example", 10, "a.example")],
  "loop": ["«loop»\nforward . 127.0.0.1", (dns) => dns.wait(3000).then(() => dns.events)],
  "reload": ["«reload»", (dns) => dns.reload(`. {\n${up}\n}`).then(() => asks("a.example")(dns))],
  "loadbalance": [`«loadbalance»\n${up}`, asks("big.example", "big.example")],
  "hosts": ["«hosts /mnt/NodeHosts»", asks("worker-1")],
  "hosts ttl": [`${entry}«ttl 9»\n}`, asks("a.example")],
  "hosts no_reverse": [`${entry}«no_reverse»\n}`, asks("7.2.0.192.in-addr.arpa PTR")],
  "hosts fallthrough": [`${entry}«fallthrough»\n}\n${up}`, asks("b.example")],
  "hosts reload": ["hosts {\n«reload 0»\n}", changesFile],
  "rewrite": [`«rewrite name a.example b.example»\n${up}`, asks("a.example")],
  "rewrite exact": [`«rewrite name exact a.example b.example»\n${up}`, asks("a.example")],
  "rewrite prefix": [`«rewrite name prefix a b»\n${up}`, asks("a.example")],
  "rewrite suffix": [`«rewrite name suffix example test»\n${up}`, asks("a.example")],
  "rewrite substring": [`«rewrite name substring b c»\n${up}`, asks("a.b.example")],
  "rewrite regex": [`«rewrite name regex (.).example {1}.test»\n${up}`, asks("a.example")],
  "rewrite continue": [`rewrite «continue» name a.x b.x\nrewrite name b.x c.x\n${up}`, asks("a.x")],
  "rewrite answer": [`rewrite name suffix x svc.cluster.local «answer auto»\n${cluster}`, asks("web.shop.x SRV")],
};

const keywords = Object.entries(directives).flatMap(([name, directive]) => [
  { name, ...directive },
  ...Object.entries(directive.options ?? {}).map(([option, keyword]) => ({ name: `${name} ${option}`, ...keyword })),
]);
const manual = await Deno.readTextFile(new URL("../../docs/dns.md", import.meta.url));

Deno.test("every directive and option of a Corefile is in the manual, and changes what the server does or gets a note", async () => {
  for (
    const { name, ignored } of [
      ...keywords,
      ...matchTypes.map((type) => ({ name: `rewrite ${type}`, ignored: undefined })),
    ]
  ) {
    assert.match(manual, new RegExp(`\`${name.split(" ").at(-1)}[ \`]`), `docs/dns.md lacks ${name}`);
    assert.equal(name in examples, ignored === undefined, `${name} needs an example of its effect, or a note`);
  }
  for (const [name, [lines, probe]] of Object.entries(examples)) {
    const seen: unknown[] = [];
    for (const text of [lines.replace(/[«»]/g, ""), lines.replace(/«.*»/, "")]) {
      const dns = await simulateDns(`. {\n${text}\n}`);
      assert.deepEqual(dns.events.filter((event) => /^(Invalid|Ignored)/.test(event)), [], name);
      seen.push(await probe(dns));
    }
    assert.notDeepEqual(seen[0], seen[1], `${name} has no effect`);
  }
});

Deno.test("an Event names each part of a Corefile that is accepted and has no effect", async () => {
  const ignoredOptions = keywords.filter(({ ignored }) => ignored !== undefined).map(({ name }) => name.split(" "));
  const cases = [
    ...ignoredOptions.map(([directive, option]) => [`${directive} . 127.0.0.11 {\n${option} 1\n}`, option]),
    ["errors {\nconsolidate 5m x\n}", "consolidate"],
    ['log . "{name}"', "{name}"],
    ["ready localhost:8181", "localhost"],
    ["loadbalance weighted", "weighted"],
    ["reload 30s", "30s"],
    ["cache 30\ncache 60", "cache"],
    [`${cluster} {\nttl 5 6\n}`, "6"],
    ["hosts /mnt/NodeHosts example {\n192.0.2.1 a.test\n}", "a.test"],
    ["rewrite name suffix a b answer name (a+)+ b", "(a+)+"],
  ];
  for (const [lines = "", word] of cases) {
    const { events } = await simulateDns(`. {\n${lines}\n}`);
    assert.match(events.join(), /^IgnoredInCorefile: line \d: /, lines);
    assert.ok(events.join().includes(`"${word}" has no effect`), events.join());
  }
});
