import { X509Certificate } from "node:crypto";
import type { Component, Platform } from "../../../platform/mod.ts";
import { exists, readTextIfPresent, writeTextAtomic } from "../../system/mod.ts";
import { authorityDays, leafDays, renewalPart } from "../../model/mod.ts";

/** How often a running cluster's certificates are thought of: the clock may jump, as a machine's does that slept. */
const checkMs = 10_000;
/** After a failure: a machine that has joined asks the cluster each time. */
const retryMs = 60_000;

/** How often the files themselves are looked at: they may have been replaced. */
const lookMs = 86_400_000;
const dayMs = 86_400_000;

/** When nothing is to be renewed, milliseconds since 1970: a clock may also be set back to before a certificate began. */
export interface Validity {
  readonly from: number;
  readonly to: number;
}

interface Found {
  readonly file: string;
  readonly cert: string;
  readonly parsed: X509Certificate;
}

export interface Renewed {
  /** PEM text before and after. */
  readonly certificates: ReadonlyMap<string, string>;
  /** Some were not valid any more, or not yet: nobody can talk to those who still use them. */
  readonly wasTooLate: boolean;
}

/**
 * Renews a running cluster's certificates in time. @param onRenewed makes the components use them; what fails is tried
 * again at the next check @param renew for whoever has no authority of its own
 */
export function startCertificateRenewal(
  directory: string,
  onRenewed: (renewed: Renewed) => Promise<void>,
  { clock, timers, log }: Pick<Platform, "clock" | "timers" | "log">,
  renew: typeof renewCertificates = renewCertificates,
): Component {
  const stopped = new AbortController();
  let valid: Validity = { from: Infinity, to: 0 };
  async function check(): Promise<void> {
    const now = clock.now();
    if (now >= valid.from && now < valid.to) return;
    const renewed = await renew(directory, now);
    if (renewed.certificates.size > 0) {
      log.info("certificates renewed", { count: renewed.certificates.size, wasTooLate: renewed.wasTooLate });
      await onRenewed(renewed);
    }
    const { from, to } = await validityOf(directory);
    valid = { from, to: Math.min(to, now + lookMs) };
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

/** How long the certificates in `directory` that {@linkcode renewCertificates} looks after need no renewal. */
export async function validityOf(directory: string): Promise<Validity> {
  const { authorities, leaves } = await certificatesIn(directory);
  const each = [...authorities, ...leaves].map(({ parsed }) => validity(parsed));
  return { from: Math.max(...each.map(({ from }) => from)), to: Math.min(...each.map(({ to }) => to)) };
}

/**
 * Signs anew, with the cluster's own authorities, whatever is about to end, has ended, or has not begun by this machine's
 * clock. Keys stay, so each change is one file and a crash between two does no harm. Certificates of strangers are left
 * alone. @param now milliseconds since 1970
 */
export async function renewCertificates(directory: string, now: number): Promise<Renewed> {
  const { authorities, leaves } = await certificatesIn(directory);
  const renewed = new Map<string, string>();
  let wasTooLate = false;
  const isDue = ({ parsed }: Found) => now < validity(parsed).from || now >= validity(parsed).to;
  const renew = async (found: Found, authority: Found) => {
    // Loaded when needed: every start but one a year does without the X.509 library.
    const { renewCertificate } = await import("../authority/mod.ts");
    const key = await Deno.readTextFile(`${directory}/${authority.file.replace(/crt$/, "key")}`);
    const cert = await renewCertificate(found.cert, { cert: authority.cert, key }, now);
    await writeTextAtomic(`${directory}/${found.file}`, cert);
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

/** The name of a certificate in `directory` that has ended or has not begun; null if all are valid. */
export async function invalidCertificate(directory: string, now: number): Promise<string | null> {
  const isValid = ({ parsed }: Found) => parsed.validFromDate.getTime() <= now && now <= parsed.validToDate.getTime();
  return (await readCertificates(directory)).find((each) => !isValid(each))?.file ?? null;
}

/** Not by the certificate's own dates: a renewed one keeps its beginning, and would seem to have a longer life each time. */
function validity(certificate: X509Certificate): Validity {
  const days = certificate.ca ? authorityDays : leafDays;
  const to = certificate.validToDate.getTime() - days * renewalPart * dayMs;
  return { from: certificate.validFromDate.getTime(), to };
}

function isIssuedBy({ parsed }: Found, authority: Found): boolean {
  return parsed.issuer === authority.parsed.subject && parsed.verify(authority.parsed.publicKey);
}

async function readCertificates(directory: string): Promise<Found[]> {
  const all: Found[] = [];
  for await (const { name } of Deno.readDir(directory)) {
    const cert = name.endsWith(".crt") ? await readTextIfPresent(`${directory}/${name}`) : null;
    if (cert !== null) all.push({ file: name, cert, parsed: new X509Certificate(cert) });
  }
  return all;
}

/** Authorities whose key is here, and what they signed. */
async function certificatesIn(directory: string): Promise<{ authorities: Found[]; leaves: Found[] }> {
  const all = await readCertificates(directory);
  const own = all.filter(({ file }) =>
    file.endsWith("ca.crt") && exists(`${directory}/${file.replace(/crt$/, "key")}`)
  );
  const leaves = all.filter((each) => !own.includes(each) && own.some((authority) => isIssuedBy(each, authority)));
  return { authorities: own, leaves };
}
