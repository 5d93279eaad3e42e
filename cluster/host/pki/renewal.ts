import { X509Certificate } from "node:crypto";
import type { Component, Platform } from "../../../platform/mod.ts";
import { exists, readTextIfPresent, writeDurableFile } from "../../system/mod.ts";
import { caValidityDays, leafValidityDays, renewalFraction } from "../../model/mod.ts";
import { withFirstBlock } from "./pem_blocks.ts";

/** How often the wall clock is compared with the renewal deadline. It can jump, for example after a suspend. */
const checkMs = 10_000;
/** The delay after a failed renewal. It is long because a joined machine calls the API on each attempt. */
const retryMs = 60_000;

/** How often the certificate files are reread, in case they were replaced. */
const rereadMs = 86_400_000;
const dayMs = 86_400_000;

/** The period, in epoch milliseconds, in which no renewal is due. It has a start because clocks can be set back. */
export interface NoRenewalPeriod {
  readonly from: number;
  readonly to: number;
}

interface CertificateFile {
  readonly file: string;
  readonly cert: string;
  readonly parsed: X509Certificate;
}

export interface RenewalResult {
  /** Maps each old PEM certificate to its replacement. */
  readonly certificates: ReadonlyMap<string, string>;
  /** Set if a certificate was expired or not yet valid, so components still using it are unreachable. */
  readonly wasTooLate: boolean;
}

/**
 * Renews a running cluster's certificates before they expire, retrying after failures.
 * @param onRenewed makes the components load the new certificates
 * @param renew an alternative for machines without the CA keys
 */
export function startCertificateRenewal(
  directory: string,
  onRenewed: (renewed: RenewalResult) => Promise<void>,
  { clock, timers, log }: Pick<Platform, "clock" | "timers" | "log">,
  renew: typeof renewCertificates = renewCertificates,
): Component {
  const stopped = new AbortController();
  let valid: NoRenewalPeriod = { from: Infinity, to: 0 };
  async function check(): Promise<void> {
    const now = clock.now();
    if (now >= valid.from && now < valid.to) return;
    const renewed = await renew(directory, now);
    if (renewed.certificates.size > 0) {
      log.info("certificates renewed", { count: renewed.certificates.size, wasTooLate: renewed.wasTooLate });
      await onRenewed(renewed);
    }
    const { from, to } = await readNoRenewalPeriod(directory);
    valid = { from, to: Math.min(to, now + rereadMs) };
  }
  async function run(): Promise<void> {
    while (!stopped.signal.aborted) {
      const pauseMs = await check().then(() => checkMs, (error) => {
        log.error("cannot renew certificates", { error: String(error) });
        return retryMs;
      });
      await timers.sleep(pauseMs, stopped.signal).catch(() => {});
    }
  }
  const running = run();
  return {
    ready: Promise.resolve(),
    async stop() {
      stopped.abort();
      await running;
    },
  };
}

/** Returns the period in which no certificate managed by {@linkcode renewCertificates} needs renewal. */
export async function readNoRenewalPeriod(directory: string): Promise<NoRenewalPeriod> {
  const { authorities, leaves } = await certificatesIn(directory);
  const each = [...authorities, ...leaves].map(({ parsed }) => validity(parsed));
  return { from: Math.max(...each.map(({ from }) => from)), to: Math.min(...each.map(({ to }) => to)) };
}

/**
 * Re-signs the certificates that are about to expire, expired or not yet valid. Keys are kept, so each change is a
 * single file and a crash is harmless. Certificates from other CAs are skipped. @param now milliseconds since 1970
 */
export async function renewCertificates(directory: string, now: number): Promise<RenewalResult> {
  const { authorities, leaves } = await certificatesIn(directory);
  const renewed = new Map<string, string>();
  let wasTooLate = false;
  const isDue = ({ parsed }: CertificateFile) => now < validity(parsed).from || now >= validity(parsed).to;
  const renew = async (found: CertificateFile, authority: CertificateFile) => {
    // Imported lazily, because the X.509 library is needed only about once a year.
    const { renewCertificate } = await import("../authority/mod.ts");
    const key = await Deno.readTextFile(`${directory}/${authority.file.replace(/crt$/, "key")}`);
    const cert = withFirstBlock(found.cert, await renewCertificate(found.cert, { cert: authority.cert, key }, now));
    await writeDurableFile(`${directory}/${found.file}`, cert);
    renewed.set(found.cert, cert);
    wasTooLate ||= now < found.parsed.validFromDate.getTime() || now > found.parsed.validToDate.getTime();
  };
  for (const authority of authorities) {
    for (const leaf of leaves) {
      if (isDue(leaf) && isIssuedBy(leaf, authority)) await renew(leaf, authority);
    }
    if (isDue(authority)) await renew(authority, authority);
  }
  return { certificates: renewed, wasTooLate };
}

/** Returns the file name of a certificate that is expired or not yet valid, or null if all are valid. */
export async function findInvalidCertificate(directory: string, now: number): Promise<string | null> {
  const isValid = ({ parsed }: CertificateFile) =>
    parsed.validFromDate.getTime() <= now && now <= parsed.validToDate.getTime();
  return (await readCertificates(directory)).find((each) => !isValid(each))?.file ?? null;
}

/** Uses the nominal lifetime, because a renewed certificate keeps its `notBefore` and so spans longer each time. */
function validity(certificate: X509Certificate): NoRenewalPeriod {
  const days = certificate.ca ? caValidityDays : leafValidityDays;
  const to = certificate.validToDate.getTime() - days * renewalFraction * dayMs;
  return { from: certificate.validFromDate.getTime(), to };
}

function isIssuedBy({ parsed }: CertificateFile, authority: CertificateFile): boolean {
  return parsed.issuer === authority.parsed.subject && parsed.verify(authority.parsed.publicKey);
}

async function readCertificates(directory: string): Promise<CertificateFile[]> {
  const all: CertificateFile[] = [];
  for await (const { name } of Deno.readDir(directory)) {
    const cert = name.endsWith(".crt") ? await readTextIfPresent(`${directory}/${name}`) : null;
    if (cert !== null) all.push({ file: name, cert, parsed: new X509Certificate(cert) });
  }
  return all;
}

/** Returns the CAs whose keys are in the directory, and the certificates that they signed. */
async function certificatesIn(
  directory: string,
): Promise<{ authorities: CertificateFile[]; leaves: CertificateFile[] }> {
  const all = await readCertificates(directory);
  const caFiles = all.filter(({ file }) =>
    file.endsWith("ca.crt") && exists(`${directory}/${file.replace(/crt$/, "key")}`)
  );
  const leaves = all.filter((each) =>
    !caFiles.includes(each) && caFiles.some((authority) => isIssuedBy(each, authority))
  );
  return { authorities: caFiles, leaves };
}
