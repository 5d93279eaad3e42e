import { X509Certificate } from "node:crypto";
import type { RestClient } from "../../../client/types.ts";
import { readText, writeText } from "../../../platform/files.ts";
import type { Platform } from "../../../platform/mod.ts";
import { type JoinedMachine, leafValidityDays, renewalFraction } from "../../model/mod.ts";
import type { RenewalResult } from "../../host/pki/mod.ts";

/** A joined worker has no CA key, so it renews the certificates in `directory` by CSRs. `now` is epoch ms. */
export async function renewCertificatesByCsr(
  { node }: Pick<JoinedMachine, "node">,
  { directory, now }: { readonly directory: string; readonly now: number },
  { client, disk, ...time }: Pick<Platform, "clock" | "timers" | "disk"> & { readonly client: RestClient },
): Promise<RenewalResult> {
  const certificates = new Map<string, string>();
  for (const [file, purpose] of [[node, "client"], [`${node}-serving`, "server"]] as const) {
    const [cert, key] = await Promise.all(
      ["crt", "key"].map((kind) => readText(disk, `${directory}/${file}.${kind}`)),
    );
    if (cert === undefined || key === undefined || !isDue(cert, now)) continue;
    // Imported lazily, because the X.509 library is needed only about once a year.
    const { requestCertificate } = await import("./certificates.ts");
    const addresses = [...(new X509Certificate(cert).subjectAltName ?? "").matchAll(/IP Address:([\d.]+)/g)]
      .map(([, address = ""]) => address);
    const renewed = (await requestCertificate(client, { node, purpose, addresses, key }, time)).cert;
    certificates.set(cert, renewed);
    await writeText(disk, `${directory}/${file}.crt`, renewed);
    if (purpose === "client") await writeText(disk, `${directory}/proxy.crt`, renewed);
  }
  return { certificates, wasTooLate: false };
}

function isDue(cert: string, now: number): boolean {
  const { validFromDate, validToDate } = new X509Certificate(cert);
  // Backdating does not count toward the certificate's lifetime.
  const lifetimeMs = Math.min(validToDate.getTime() - validFromDate.getTime(), leafValidityDays * 86_400_000);
  return now >= validToDate.getTime() - lifetimeMs * renewalFraction;
}
