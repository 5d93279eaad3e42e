import { type ClosableTransport, createRestClient, createTransport } from "../../../client/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import type { Platform, TlsIdentity } from "../../../platform/mod.ts";
import { scaledTimeout } from "../../system/mod.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { balancerUrl, type ClusterSpec, isWorkerOnly } from "../../model/mod.ts";

const responseMs = 10_000;

/** Returns an administrator's client that goes through the balancer, as kubectl does. */
export function adminClient(spec: ClusterSpec, platform: Platform): RestClient {
  return createRestClient(adminTransport(spec, platform), { encoding: "json", userAgent: "sauropod-cluster" });
}

export function adminTransport(spec: ClusterSpec, platform: Platform): ClosableTransport {
  return createTransport({
    endpoints: [balancerUrl(spec)],
    tls: adminTls(spec),
    requestTimeoutMs: scaledTimeout(responseMs),
  }, platform);
}

export function adminTls(spec: ClusterSpec): TlsIdentity {
  // A worker has no admin certificate, so it uses its node's identity.
  return readTlsIdentity(spec, isWorkerOnly(spec) ? spec.joined?.node ?? "" : "admin");
}

export function readTlsIdentity({ name }: ClusterSpec, who: string, authority = "ca"): TlsIdentity {
  const read = (file: string) => Deno.readTextFileSync(`${dataDirectory(name)}/${clusterPaths.pki}/${file}`);
  return { ca: read(`${authority}.crt`), cert: read(`${who}.crt`), key: read(`${who}.key`) };
}
