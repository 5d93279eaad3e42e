import { readUserFile, usageError } from "../../system/mod.ts";
import type { ExternalStore } from "../../model/mod.ts";

export interface ExternalStoreRequest {
  readonly url: string;
  /** Paths of PEM files. With only `caFile`, TLS is used without a client certificate. */
  readonly caFile: string | undefined;
  readonly certFile: string | undefined;
  readonly keyFile: string | undefined;
}

/** The files of `pki/` that an external store's certificates are copied to. */
export const externalStorePki = {
  ca: "external-etcd-ca.crt",
  cert: "external-etcd.crt",
  key: "external-etcd.key",
} as const;

/** Checks the request and reads its files. @throws CliError */
export async function readExternalStore(
  request: ExternalStoreRequest,
): Promise<{ store: ExternalStore; files: readonly (readonly [name: string, text: string])[] }> {
  const { url, caFile, certFile, keyFile } = request;
  const hosts = /^etcd:\/\/(.+)$/.exec(url)?.[1]?.split(",") ?? [];
  const isValid = hosts.length > 0 && hosts.every((host) => /^[A-Za-z0-9.-]+:[0-9]{1,5}$/.test(host));
  if (!isValid) {
    throw usageError(`Invalid --store "${url}": must be etcd://host:port, with further endpoints separated by commas`);
  }
  if ((certFile === undefined) !== (keyFile === undefined)) {
    throw usageError("--store-cert and --store-key go together");
  }
  if (certFile !== undefined && caFile === undefined) {
    throw usageError("--store-cert needs --store-cacert, the CA certificate of the external etcd");
  }
  const tlsFiles = [[externalStorePki.ca, caFile], [externalStorePki.cert, certFile], [
    externalStorePki.key,
    keyFile,
  ]] as const;
  const files = await Promise.all(
    tlsFiles.flatMap(([name, path]) =>
      path === undefined ? [] : [readUserFile(path).then((text) => [name, text] as const)]
    ),
  );
  const endpoints = hosts.map((host) => `tcp:${host}`);
  return { store: { endpoints, tls: caFile !== undefined, clientCertificate: certFile !== undefined }, files };
}
