/** The kinds of difference from CoreDNS that the judge accepts. Each works out the response that is due instead. */
import { type Block, cachedTtl, clusterFor, forcesTcp } from "./blocks.ts";
import { externalNames, targetOf } from "./cluster.ts";
import { bigAddresses, type Exchange, longTtl, plainUdpBytes, type Query } from "./network.ts";

/** Each kind returns CoreDNS's exchange as our server should have it, or null if the kind does not apply. */
type Kind = (query: Query, theirs: Exchange, ours: Exchange, blocks: readonly Block[]) => Exchange | null;

const ownerOf = (record = "") => record.split(" ")[0] ?? "";
const ttlOf = (record: string) => Number(record.split(" ")[1]);
const withTtl = (record: string, ttl: number) => record.replace(/ \d+ /, ` ${ttl} `);
const isAlias = (record: string) => record.includes(" CNAME ");

/** Applies the cache, which gives one TTL to all records of a response. */
function cached(name: string, exchange: Exchange, blocks: readonly Block[]): Exchange {
  const { rcode, answers, authorities, additionals } = exchange;
  const kind = rcode === "NOERROR" && authorities.length === 0 ? "success" : "denial";
  const ttl = cachedTtl(blocks, name, kind, Math.min(...[...answers, ...authorities, ...additionals].map(ttlOf)));
  const limit = (records: readonly string[]) => records.map((record) => ttl === null ? record : withTtl(record, ttl));
  return { ...exchange, answers: limit(answers), authorities: limit(authorities), additionals: limit(additionals) };
}

/** Returns the parts of the response for a name of the cluster that has no record of the type. */
function noData(name: string, ttl: number) {
  const zone = name.toLowerCase().split(".svc.")[1];
  const soa = `${zone} ${Math.min(ttl, 300)} SOA ns.dns.${zone} hostmaster.${zone} 7200 1800 86400 ${ttl}`;
  return { rcode: "NOERROR", answers: [], authorities: [soa], additionals: [], asked: [] };
}

/** Returns the parts of the response for the Service `web`, to a query of any type but A. */
function webResponse(name: string, { type }: Query, ttl: number) {
  if (type !== "SRV") return noData(name, ttl);
  const answers = [80, 8125].map((port) => `${name} ${ttl} SRV 0 50 ${port} ${name}`);
  return { ...noData(name, ttl), answers, authorities: [], additionals: [`${name} ${ttl} A 10.96.0.20`] };
}

const externalName: Kind = (query, theirs, ours, blocks) => {
  const { name, type } = query;
  const target = targetOf(name);
  const cluster = clusterFor(blocks, name);
  const isEmpty = theirs.rcode === "NOERROR" && theirs.answers.every(isAlias);
  if (target === undefined || cluster === null || type === "CNAME" || !isEmpty) return null;
  const isWeb = target === `${externalNames.near}.`;
  if (isWeb ? type === "A" : ours.target?.answers.length !== 0) return null;
  const response = isWeb ? webResponse(target, query, cluster.ttl) : ours.target;
  if (response === undefined) return null;
  // If CoreDNS reached an upstream resolver for the target, the response code must be that resolver's.
  const upstreamCode = target === `${externalNames.lost}.` ? "NXDOMAIN" : "NOERROR";
  if (theirs.asked.length > 0 && response.rcode !== upstreamCode) return null;
  const answers = [`${name.toLowerCase()} ${cluster.ttl} CNAME ${target}`, ...response.answers];
  return cached(name, { ...response, flags: theirs.flags, answers }, blocks);
};

const truncated: Kind = ({ name }, theirs, ours, blocks) => {
  if (!theirs.flags.includes("tc")) return null;
  const [first] = theirs.answers;
  // CoreDNS may pass on the empty response of its upstream resolver, and then only its query names that resolver.
  const all = bigAddresses(name.toLowerCase(), ownerOf(theirs.asked[0]));
  const due = first === undefined
    ? cached(name, { ...theirs, answers: all }, blocks).answers
    : all.map((_, i) => first.replace(/\d+$/, String(i + 1)));
  // The header has 12 bytes, the question 5 more than its name, and each address 16.
  const room = Math.floor((plainUdpBytes - 12 - name.length - 5) / 16);
  const chosen = due.filter((record) => ours.answers.includes(record));
  return { ...theirs, answers: (chosen.length === room ? chosen : due).slice(0, room) };
};

/** The differences that docs/dns.md lists. */
const documented: Readonly<Record<string, Kind>> = {
  "every response offers recursion": (_, theirs) =>
    theirs.flags.includes("ra") ? null : { ...theirs, flags: [...theirs.flags, "ra"] },
  "upstream resolvers are asked over UDP first, and for large responses": ({ isTcp, name }, theirs, _, blocks) => {
    if (!isTcp && !/^big\./i.test(name)) return null;
    // The target of an ExternalName is resolved by its own block.
    const target = targetOf(name);
    const isForced = (asked: string) => forcesTcp(blocks, target && asked.includes(` ${target} `) ? target : name);
    return { ...theirs, asked: theirs.asked.map((each) => isForced(each) ? each : each.replace(/ tcp$/, " udp")) };
  },
  "a rewritten answer always has the name that was asked": ({ name }, theirs) => {
    const rewritten = ownerOf(theirs.answers[0]);
    const restore = (record: string) =>
      ownerOf(record) === rewritten ? record.replace(rewritten, name.toLowerCase()) : record;
    return { ...theirs, answers: theirs.answers.map(restore) };
  },
  "a truncated response has as many records as fit": truncated,
  "an ExternalName is a CNAME for every type, with its target's response code": externalName,
  "a name that has names below it exists": ({ name, flags = ["rd"] }, theirs, _, blocks) => {
    const cluster = clusterFor(blocks, name);
    if (!/^_tcp\.web\.shop\./i.test(name) || cluster === null) return null;
    if (!cluster.fallsThrough) return theirs.rcode === "NXDOMAIN" ? { ...theirs, rcode: "NOERROR" } : null;
    // CoreDNS's response is that of a later plugin, so it has nothing in common with the one that is due.
    const echoed = flags.filter((flag) => flag === "rd");
    return cached(name, { ...noData(name, cluster.ttl), flags: ["qr", "aa", "ra", ...echoed] }, blocks);
  },
};

/** The TTLs of more than an hour that records have before they reach the cache. */
const longTtls: readonly (readonly [RegExp, number])[] = [
  [/ 3600 TXT /, 28_800],
  [/ 3600 A 198\.51\./, longTtl],
  [/ 3600 SOA .* 7200$/, 7200],
];

/** The faults of CoreDNS 1.8.4, which conda-forge has, that the source of 1.14 no longer has. */
const outdated: Readonly<Record<string, Kind>> = {
  "a rewritten question is not restored, and so its answer is not cached": (_, { question, ...theirs }, ours) => {
    if (question === undefined) return null;
    const isHit = ours.asked.length === 0 && theirs.asked.length > 0 && ours.flags.includes("aa");
    return isHit ? { ...theirs, asked: [], flags: [...new Set([...theirs.flags, "aa" as const])] } : theirs;
  },
  "the cache cuts a TTL to an hour, whatever its limit": ({ name }, theirs, _, blocks) => {
    const raise = (kind: "success" | "denial") => (record: string) => {
      const [, ttl] = longTtls.find(([pattern]) => pattern.test(record)) ?? [];
      return ttl === undefined ? record : withTtl(record, cachedTtl(blocks, name, kind, ttl) ?? ttlOf(record));
    };
    const { answers, authorities } = theirs;
    return { ...theirs, answers: answers.map(raise("success")), authorities: authorities.map(raise("denial")) };
  },
};

export const kinds = [
  ...Object.entries(outdated).map(([kind, adjust]) => [`in CoreDNS 1.8.4 only: ${kind}`, adjust] as const),
  ...Object.entries(documented).map(([kind, adjust]) => [`documented: ${kind}`, adjust] as const),
];
