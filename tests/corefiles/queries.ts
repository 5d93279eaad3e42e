/** Draws queries for the names that the Corefiles, the cluster and the upstream resolvers know. */
import type { Choose } from "../kit/random.ts";
import type { Query } from "./network.ts";
import type { RecordType } from "./wire.ts";

export const slowQueries: readonly Query[] = [
  { name: "slow.example.net.", type: "A" },
  { name: "mute.example.net.", type: "AAAA" },
  { name: "mute.example.net.", type: "A" },
];

const services =
  "web dual idle db bare starting far near lost absent db-0.db db-2.db db-x.db 10-244-1-2.db 10-244-0-5.web"
    .split(" ").map((name) => `${name}.shop`).concat("vault.bank", "web.absent", "shop");
const ports = "_http._tcp.web _stats._udp.db _http._udp.web _http._tcp.dual _tcp.web".split(" ");
const addresses =
  "10.96.0.20 10.97.0.23 10.244.0.5 10.244.1.1 10.244.1.2 10.244.1.3 10.244.4.1 10.1.2.3 192.0.2.7 192.0.2.41"
    .split(" ").map((address) => `${address.split(".").reverse().join(".")}.in-addr.arpa`)
    .concat(`1.2.${"0.".repeat(28)}d.f.ip6.arpa`);
const upstreamLabels = "www short long missing fail refuse alias big auth signed web db wwwroot".split(" ");
const knownHosts =
  "db.corp.example node.corp.example machine.corp.example printer.example.org shop.example.org worker-1"
    .split(" ");

function question(pick: Choose): readonly [string, RecordType] {
  const zone = pick("cluster.local", "cluster.local", "cluster.local", "cluster.local", "k8s.example");
  const external = () =>
    `${pick(...upstreamLabels)}.${
      pick("example.org", "corp.example", "lab.corp.example", "old.example", "example.net")
    }`;
  return pick<() => readonly [string, RecordType]>(
    () => [`${pick(...services)}.svc.${zone}`, pick("A", "A", "AAAA")],
    () => [`${pick(...services)}.svc.${zone}`, pick("A", "SRV", "SRV", "CNAME", "MX", "HTTPS")],
    () => [`${pick(...ports)}.shop.svc.${zone}`, "SRV"],
    () => [
      `${pick("10-244-0-5.shop", "10-244-0-9.shop", "10-244-0-5.bank", "fd00--5.shop", "web.shop")}.pod.${zone}`,
      pick("A", "A", "AAAA"),
    ],
    () =>
      pick<[string, RecordType]>([zone, "SOA"], [zone, "A"], [`dns-version.${zone}`, "TXT"], [
        `www.example.org.${zone}`,
        "A",
      ], ["in-addr.arpa", "SOA"]),
    () => [pick(...addresses), "PTR"],
    () => [pick(...knownHosts), pick("A", "A", "A", "AAAA", "MX")],
    () => [`${pick("web", "db", "www")}.old.example`, pick("A", "A", "SRV")],
    () => [external(), "A"],
    () => [external(), pick("A", "A", "AAAA", "HTTPS")],
  )();
}

export function generateQueries(pick: Choose): Query[] {
  const queries = new Map<string, Query[]>();
  while (queries.size < 40) {
    const [name, type] = question(pick);
    const query: Query = {
      name: `${pick(name, name, name, name.replace(/\b[a-z]/g, (letter) => letter.toUpperCase()))}.`,
      type,
      isTcp: pick(false, false, false, false, true),
      // CoreDNS 1.8.4 neither keys its cache by DO and CD nor hides AD from others, so a name keeps its flags.
      edns: name.startsWith("signed.") ? { size: 1232, dnssecOk: true } : pick(null, { size: 1232, dnssecOk: false }),
      flags: pick(["rd"], ["rd"], ["rd", "ad"], []),
    };
    const isRepeated = /example(\.org|\.net)?$/.test(name) && !name.endsWith("k8s.example") && pick(true, false, false);
    queries.set(`${name} ${type}`, isRepeated ? [query, query] : [query]);
  }
  return [...queries.values()].flat();
}
