import { getPath, text } from "../../../api/json_value.ts";
import { errorMessage } from "../../../base/errors.ts";
import { decodeInlinePem, findEntry, parseKubeconfig } from "../../../client/config/mod.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { CallHttps, Platform } from "../../../platform/mod.ts";
import { CliError, failedError, notReadyError } from "../../system/mod.ts";
import { caCertHash } from "./authority_hash.ts";
import type { BootstrapToken } from "./token.ts";
import { clusterInfoPath } from "./join_objects.ts";

/** As in kubeadm, cluster-info must be signed with the token and match the CA's hash before the token is sent. */

export interface JoinTarget {
  /** The API address, such as `192.168.1.5:6443`. */
  readonly server: string;
  readonly token: BootstrapToken;
  /** The accepted CA hashes, each as `sha256:...`. */
  readonly hashes: readonly string[];
}

/** A new token's signature appears after a short delay. */
const signedWithinMs = 5_000;
const pollIntervalMs = 200;
const responseTimeoutMs = 10_000;
export const signaturePrefix = "jws-kubeconfig-";

export interface DiscoveryResult {
  /** The cluster's CA certificate, in PEM. */
  readonly ca: string;
  /** The offset of this machine's clock from the cluster's, accurate to a second. */
  readonly clockAheadMs: number;
}

/** @throws {CliError} */
export async function discoverCa(
  { server, token, hashes }: JoinTarget,
  deps: Pick<Platform, "clock" | "timers"> & { readonly callHttps: CallHttps },
): Promise<DiscoveryResult> {
  const signed = await poll(deps, { timeoutMs: signedWithinMs, intervalMs: pollIntervalMs }, async () => {
    const { info, date } = await readClusterInfo(server, deps.callHttps);
    const data = getPath(info, "data");
    const clockAheadMs = deps.clock.now() - Date.parse(date) || 0;
    const signature = text(getPath(data, signaturePrefix + token.id));
    return signature !== "" && { signature, clockAheadMs, kubeconfig: text(getPath(data, "kubeconfig")) };
  });
  if (signed === undefined) throw unknownTokenError(token);
  await requireSigned(signed.kubeconfig, signed.signature, token);
  return {
    ca: await requireHash(caCertificateIn(signed.kubeconfig, server), hashes),
    clockAheadMs: signed.clockAheadMs,
  };
}

async function readClusterInfo(server: string, callHttps: CallHttps): Promise<{ info: unknown; date: string }> {
  const answer = await callHttps({
    url: `https://${server}${clusterInfoPath}`,
    method: "GET",
    headers: [["accept", "application/json"]],
    body: null,
    insecure: true,
    signal: AbortSignal.timeout(responseTimeoutMs),
  }).catch((cause) => {
    throw notReadyError(`No cluster answers at ${server}: ${errorMessage(cause)}`, {
      hint: "the cluster must be created with up --listen ADDRESS; also check for a firewall, and the path MTU",
      cause,
    });
  });
  const body = await answer.text();
  if (answer.ok) return { info: JSON.parse(body), date: answer.headers.get("date") ?? "" };
  throw notReadyError(`The cluster at ${server} takes no other machines yet`, {
    hint: "on the cluster's machine, deno task cluster token create prints the join command",
  });
}

/** @throws {CliError} */
export function requireClockSkewWithin(limitMs: number, { clockAheadMs }: DiscoveryResult): void {
  if (Math.abs(clockAheadMs) <= limitMs) return;
  const difference = `${Math.round(Math.abs(clockAheadMs) / 1000)} s ${clockAheadMs > 0 ? "ahead of" : "behind"}`;
  throw failedError(`This machine's clock is ${difference} the cluster's, and the limit is ${limitMs / 1000} s`, {
    hint: "synchronize the clocks, for example with timedatectl set-ntp true",
  });
}

export function unknownTokenError({ id }: BootstrapToken): CliError {
  return failedError(`The cluster knows no token ${id}, or it has expired`, {
    hint: "there, deno task cluster token create makes a new one",
  });
}

async function requireSigned(content: string, signature: string, token: BootstrapToken): Promise<void> {
  const { detachedJws } = await import("../../../controllers/mod.ts");
  if (signature === await detachedJws(content, token.id, token.secret)) return;
  throw failedError(`The token ${token.id} is not the cluster's: its second half differs`, {
    hint: "copy the whole command that deno task cluster token create has printed",
  });
}

function caCertificateIn(kubeconfig: string, server: string): string {
  try {
    // As kubeadm writes it, this kubeconfig has one cluster, without a name, and no context.
    return decodeInlinePem(
      findEntry([parseKubeconfig(kubeconfig, "cluster-info")], "cluster", ""),
      "certificate-authority",
    );
  } catch {
    throw failedError(`The cluster at ${server} does not publish its CA certificate`);
  }
}

async function requireHash(authority: string, hashes: readonly string[]): Promise<string> {
  const hash = await caCertHash(authority);
  if (hashes.includes(hash)) return authority;
  throw failedError(`The cluster's CA certificate has the hash ${hash}, and not ${hashes.join(" or ")}`, {
    hint: "this is not the cluster that printed the join command, or the connection is being intercepted",
  });
}
