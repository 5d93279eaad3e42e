export { type DnsConfig, type DnsDeps, startDns } from "./dns.ts";
export { lookUp, type LookupResult } from "./lookup.ts";
export { dnsObjects, type DnsOptions } from "./manifests.ts";
export { corefileProblem, stalledRolloutPatch } from "./rollout.ts";
