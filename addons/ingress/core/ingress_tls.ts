import type { Ingress } from "../../../api/gen/types.ts";
import { formatTime } from "../../../api/time.ts";
import { matchesHostPattern } from "./hosts.ts";
import type { IngressContext } from "./ingress_rules.ts";
import { type Certificate, certificateCoversHost } from "./site.ts";

/** The certificates and redirects that the `tls` sections of all Ingresses give to hosts. */
export interface HostTls {
  readonly certificates: Map<string, Certificate[]>;
  /** The hosts whose HTTP requests are redirected to HTTPS by default, whichever Ingress has the path. */
  readonly redirected: Map<string, true>;
}

export function addTls({ spec }: Readonly<Ingress>, context: IngressContext, gathered: HostTls): void {
  const ruleHosts = spec?.rules?.flatMap(({ host }) => host || []) ?? [];
  for (const { hosts, secretName } of spec?.tls ?? []) {
    const listed = hosts?.length ? hosts : ruleHosts;
    const certificate = secretName ? readCertificate(secretName, listed, context) : undefined;
    const covers = (host: string) => certificate !== undefined && certificateCoversHost(certificate, host);
    // Listing a host without a rule for it must not redirect the requests of unrelated Ingresses.
    for (const host of ruleHosts) {
      const isListed = listed.some((it) => matchesHostPattern(it, host, "oneLabel"));
      if (isListed || covers(host)) gathered.redirected.set(host, true);
    }
    if (certificate === undefined) continue;
    for (const host of listed.filter(covers)) {
      if (gathered.certificates.getOrInsert(host, [certificate])[0]?.cert !== certificate.cert) {
        context.warn("Conflicted", `host "${host}" already has another certificate, which takes precedence`);
      }
    }
  }
}

/** Gives the hosts of an Ingress's rules that are still without a certificate one of its own that covers them. */
export function addUnlistedCertificates(
  { spec }: Readonly<Ingress>,
  { source, lookup }: IngressContext,
  { certificates }: HostTls,
): void {
  for (const name of spec?.tls?.flatMap(({ secretName }) => secretName || []) ?? []) {
    const certificate = lookup.certificate(`${source.namespace}/${name}`);
    if (typeof certificate === "string") continue;
    for (const { host } of spec?.rules ?? []) {
      if (host && certificateCoversHost(certificate, host)) certificates.getOrInsert(host, [certificate]);
    }
  }
}

function readCertificate(
  secretName: string,
  hosts: readonly string[],
  { source, lookup, warn }: IngressContext,
): Certificate | undefined {
  const key = `${source.namespace}/${secretName}`;
  const certificate = lookup.certificate(key);
  if (typeof certificate === "string") {
    warn("InvalidCertificateRef", `${certificate}; the default certificate is used`);
    return undefined;
  }
  const label = `the certificate of Secret "${key}"`;
  if (certificate.notAfter < lookup.nowMs) {
    warn("CertificateExpired", `${label} ended ${formatTime(certificate.notAfter)}`);
  }
  if (hosts.length === 0) {
    warn("InvalidCertificateRef", `${label} is not used, because neither tls nor a rule names a host`);
  }
  for (const host of hosts.filter((it) => !certificateCoversHost(certificate, it))) {
    const names = certificate.names.join(", ") || "no host";
    warn("InvalidCertificateRef", `${label} is valid for ${names}, not ${host}; the default certificate is used`);
  }
  return certificate;
}
