import { readdirSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import process from "node:process";
import tls from "node:tls";

/** The bundles of Debian, Fedora, openSUSE, RHEL and Alpine. macOS has the last one too. */
const bundlePaths = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
  "/etc/ssl/cert.pem",
];

/**
 * Returns, in PEM, the CAs that the runtime trusts and those of the machine. Go trusts the latter, so a company's CA
 * that was installed there works with kubectl, whereas Node and Deno by default use only their own list.
 */
export function systemRoots(): string {
  const { SSL_CERT_FILE: file, SSL_CERT_DIR: directories = "", NODE_EXTRA_CA_CERTS, DENO_CERT } = process.env;
  const listed = directories.split(delimiter).flatMap((directory) =>
    orNone(() => readdirSync(directory).map((name) => join(directory, name)))
  );
  const texts = [...file ? [file] : bundlePaths, ...listed, NODE_EXTRA_CA_CERTS, DENO_CERT].flatMap((path) =>
    path ? orNone(() => [readFileSync(path, "latin1")]) : []
  );
  // Only macOS and Windows keep their CAs in no file. Node has this function since version 22.15.
  const stored = process.platform === "linux" ? [] : orNone(() => tls.getCACertificates("system"));
  return [...tls.rootCertificates, ...stored, ...texts].join("\n");
}

function orNone(read: () => string[]): string[] {
  try {
    return read();
  } catch {
    return []; // As in Go, a source that cannot be read adds nothing.
  }
}
