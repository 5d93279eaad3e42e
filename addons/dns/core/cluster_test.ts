import assert from "node:assert/strict";
import type { EndpointSlice, Service } from "../../../api/gen/types.ts";
import type { ClusterView } from "../types.ts";
import { addressKey, reverseName } from "./addresses.ts";
import {
  answerClusterQuery,
  answerReverseQuery,
  clusterIpsOf,
  type ClusterOptions,
  type LookupResult,
} from "./cluster.ts";
import { parseType } from "./message.ts";
import { type Name, parseName } from "./names.ts";
import { recordText } from "./record_text.ts";

const zone = ["cluster", "local"];
const options: ClusterOptions = {
  pods: "insecure",
  ttlSeconds: 5,
  endpointPodNames: false,
  ignoreEmptyServices: false,
  ownAddress: "10.1.0.9",
};

function service(name: string, spec: Service["spec"]): Service {
  return { metadata: { name, namespace: "shop" }, ...(spec === undefined ? {} : { spec }) };
}

const services = [
  service("web", {
    clusterIP: "10.0.0.20",
    clusterIPs: ["10.0.0.20", "fd00::20"],
    ports: [{ name: "http", port: 80 }],
  }),
  service("db", { clusterIP: "None", ports: [{ name: "sql", port: 5432 }] }),
  service("empty", { clusterIP: "None" }),
  service("far", { type: "ExternalName", externalName: "www.example.org" }),
];
const slice: EndpointSlice = {
  metadata: { name: "db-x", namespace: "shop", labels: { "kubernetes.io/service-name": "db" } },
  addressType: "IPv4",
  ports: [{ name: "sql", port: 5432, protocol: "TCP" }],
  endpoints: [
    { addresses: ["10.1.0.1"], hostname: "first", conditions: { ready: true } },
    { addresses: ["10.1.0.2"], conditions: {} },
    { addresses: ["10.1.0.3"], conditions: { ready: false } },
  ],
};

function imported(cluster: string, address: string): EndpointSlice {
  const labels = { "multicluster.kubernetes.io/source-cluster": cluster };
  return { ...slice, metadata: { labels }, endpoints: [{ addresses: [address], hostname: "first" }] };
}

const derived: Readonly<Record<string, Service>> = {
  "shop/web": service("derived-web", { clusterIP: "10.0.0.30", ports: [{ name: "http", port: 80 }] }),
  "shop/db": service("derived-db", { clusterIP: "None" }),
};
const view: ClusterView = {
  importedService: (key) => derived[key],
  importedSlices: (key) => key === "shop/db" ? [imported("east", "10.1.0.1"), imported("west", "10.2.0.1")] : [],
  hasImports: true,
  hasNamespace: (name) => name === "shop",
  service: (key) => services.find(({ metadata }) => `shop/${metadata?.name}` === key),
  slices: (key) => key === "shop/db" ? [slice] : [],
  servicesAt: (address) => services.filter((each) => clusterIpsOf(each).some((ip) => addressKey(ip) === address)),
  slicesAt: (address) => address.startsWith("10.1.0.") ? [slice] : [],
  hasPod: (_, address) => address === "10.1.0.1",
  serial: 7,
};

function said(outcome: LookupResult): string[] | string {
  if (outcome.kind === "nameError") return "no such name";
  if (outcome.kind === "alias") return [recordText(outcome.alias)];
  return outcome.answers.map((each) => recordText(each).replace(/^\S+ 5 IN /, ""));
}

function ask(text: string, type = "A", more: Partial<ClusterOptions> = {}): string[] | string {
  const own = parseName(text) as Name;
  const question = { name: [...own, ...zone], type: parseType(type) ?? 0, class: 1 };
  return said(answerClusterQuery(question, own, zone, view, { ...options, ...more }));
}

Deno.test("answerClusterQuery() returns A and AAAA records for a Service, and SRV records for its named ports", () => {
  assert.deepEqual(ask("web.shop.svc"), ["A 10.0.0.20"]);
  assert.deepEqual(ask("WEB.Shop.svc", "AAAA"), ["AAAA fd00:0:0:0:0:0:0:20"]);
  assert.deepEqual(ask("_http._tcp.web.shop.svc", "SRV"), ["SRV 0 50 80 web.shop.svc.cluster.local."]);
  assert.equal(ask("_http._udp.web.shop.svc", "SRV"), "no such name");
  assert.equal(ask("_ftp._tcp.web.shop.svc", "SRV"), "no such name");
});

Deno.test("answerClusterQuery() returns A and SRV records for each ready endpoint of a headless Service", () => {
  assert.deepEqual(ask("db.shop.svc"), ["A 10.1.0.1", "A 10.1.0.2"]);
  assert.deepEqual(ask("first.db.shop.svc"), ["A 10.1.0.1"]);
  assert.deepEqual(ask("10-1-0-2.db.shop.svc"), ["A 10.1.0.2"]);
  assert.equal(ask("10-1-0-3.db.shop.svc"), "no such name");
  assert.deepEqual(ask("_sql._tcp.db.shop.svc", "SRV"), [
    "SRV 0 50 5432 first.db.shop.svc.cluster.local.",
    "SRV 0 50 5432 10-1-0-2.db.shop.svc.cluster.local.",
  ]);
  assert.equal(ask("empty.shop.svc"), "no such name");
});

Deno.test("answerClusterQuery() distinguishes NODATA from NXDOMAIN", () => {
  for (const name of ["svc", "shop.svc", "shop.pod", "dns", "_tcp.web.shop.svc"]) assert.deepEqual(ask(name), [], name);
  assert.deepEqual(ask("web.shop.svc", "TXT"), []);
  for (const name of ["nothing", "other.svc", "gone.shop.svc", "a.b.c.web.shop.svc", "web.shop.other"]) {
    assert.equal(ask(name), "no such name", name);
  }
});

Deno.test("answerClusterQuery() serves CNAME aliases, pod records and the DNS schema version", () => {
  assert.deepEqual(ask("far.shop.svc"), ["far.shop.svc.cluster.local. 5 IN CNAME www.example.org."]);
  assert.deepEqual(ask("10-9-8-7.shop.pod"), ["A 10.9.8.7"]);
  assert.equal(ask("10-9-8-7.shop.pod", "A", { pods: "verified" }), "no such name");
  assert.deepEqual(ask("10-1-0-1.shop.pod", "A", { pods: "verified" }), ["A 10.1.0.1"]);
  assert.equal(ask("10-1-0-1.shop.pod", "A", { pods: "disabled" }), "no such name");
  assert.deepEqual(ask("dns-version", "TXT"), ['dns-version.cluster.local. 28800 IN TXT "1.1.0"']);
});

Deno.test("answerReverseQuery() returns the PTR record of a Service or endpoint IP, and NXDOMAIN for other IPs", () => {
  const whose = (address: string) => {
    const question = { name: reverseName(address) as Name, type: parseType("PTR") ?? 0, class: 1 };
    return said(answerReverseQuery(question, zone, view, options));
  };
  assert.deepEqual(whose("10.0.0.20"), ["PTR web.shop.svc.cluster.local."]);
  assert.deepEqual(whose("fd00::20"), ["PTR web.shop.svc.cluster.local."]);
  assert.deepEqual(whose("10.1.0.1"), ["PTR first.db.shop.svc.cluster.local."]);
  assert.equal(whose("10.1.0.3"), "no such name");
  assert.equal(whose("192.0.2.1"), "no such name");
});

Deno.test("answerClusterQuery() serves ServiceImports in the clusterset zone, and names endpoints by host and cluster", () => {
  const askSet = (text: string, type = "A") => ask(text, type, { isClusterSet: true });
  assert.deepEqual(askSet("web.shop.svc"), ["A 10.0.0.30"]);
  assert.deepEqual(askSet("_http._tcp.web.shop.svc", "SRV"), ["SRV 0 100 80 web.shop.svc.cluster.local."]);
  assert.deepEqual(askSet("db.shop.svc"), ["A 10.1.0.1", "A 10.2.0.1"]);
  assert.deepEqual(askSet("db.shop.svc", "SRV"), [
    "SRV 0 50 5432 first.east.db.shop.svc.cluster.local.",
    "SRV 0 50 5432 first.west.db.shop.svc.cluster.local.",
  ]);
  assert.deepEqual(askSet("first.west.db.shop.svc"), ["A 10.2.0.1"]);
  assert.deepEqual(askSet("west.db.shop.svc"), []);
  for (const name of ["first.db.shop.svc", "first.north.db.shop.svc", "far.shop.svc", "10-1-0-1.shop.pod"]) {
    assert.equal(askSet(name), "no such name", name);
  }
  assert.equal(ask("other.first.db.shop.svc"), "no such name");
});
