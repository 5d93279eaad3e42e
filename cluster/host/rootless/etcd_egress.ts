/** Forwards a rootless cluster's connections to an external etcd, including TLS. egress.ts explains why. */
import { byteConnection } from "../../../platform/deno/mod.ts";
import type { ByteConnection, Platform, TlsIdentity } from "../../../platform/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { forwardPort } from "./port_forward.ts";

/** Returns the plaintext socket through which apiservers reach the etcd endpoint at `index`. */
export function etcdSocket(index: number): string {
  return `${clusterPaths.run}/external-etcd-${index}.sock`;
}

/** Forwards a Unix socket to each endpoint. @param tls null if etcd does not use TLS */
export async function forwardEtcd(
  endpoints: readonly string[],
  tls: Partial<TlsIdentity> | null,
  { network: { streams }, disk, log }: Pick<Platform, "network" | "disk" | "log">,
): Promise<void> {
  async function dial(address: string): Promise<ByteConnection> {
    try {
      return tls === null ? await streams.dial(address) : await dialTls(address, tls);
    } catch (error) {
      log.warn("cannot reach the external etcd", { address, error: String(error) });
      throw error;
    }
  }
  for (const [index, to] of endpoints.entries()) {
    await disk.remove(etcdSocket(index)); // Left by a killed predecessor.
    await forwardPort({ from: `unix:${etcdSocket(index)}`, to }, { streams: { ...streams, dial } });
  }
}

async function dialTls(address: string, { ca, cert, key }: Partial<TlsIdentity>): Promise<ByteConnection> {
  const [, hostname = "", port] = address.split(":");
  const connection = await Deno.connectTls({
    hostname,
    port: Number(port),
    alpnProtocols: ["h2"],
    ...ca === undefined ? {} : { caCerts: [ca] },
    ...cert === undefined || key === undefined ? {} : { cert, key },
  });
  try {
    await connection.handshake();
    return byteConnection(connection);
  } catch (error) {
    connection.close();
    throw error;
  }
}
