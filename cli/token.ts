import type { ConfigMap, Secret } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { configMaps, secrets } from "../api/resources.ts";
import { decodeBase64 } from "../base/base64.ts";
import { fromUtf8 } from "../base/bytes.ts";
import { isAlreadyExists, isNotFound } from "../client/mod.ts";
import { adminClient, cliPlatform } from "../cluster/host/access/mod.ts";
import { notReadyError, usageError } from "../cluster/system/mod.ts";
import { clusterPaths, dataDirectory } from "../cluster/directory/mod.ts";
import {
  caCertHash,
  clusterInfoConfigMap,
  collectKeys,
  encryptKeys,
  newToken,
  objectsForJoining,
  parseToken,
  refreshJoinSettings,
  secretName,
  sharedKeyObjects,
  sharedSpec,
  signaturePrefix,
  tokenNamespace,
  tokenSecret,
  tokenText,
} from "../cluster/operations/machines/mod.ts";
import { type ClusterSpec, hasOtherMachines } from "../cluster/model/mod.ts";
import { poll } from "../platform/async/mod.ts";
import { ok, print, printNote, table } from "./output.ts";

/** Implements `cluster token`, which manages the bootstrap tokens that let other machines join. */

export interface TokenOptions {
  readonly ttlMs: number | undefined;
  readonly description: string;
  readonly controlPlane: boolean;
  readonly waitMs: number;
  readonly output: "text" | "json";
}

const hourMs = 3_600_000;
/** The wait for cluster-info to be signed. It exceeds the Lease duration of every timer profile. */
const signedWithinMs = 20_000;

export async function tokenCreate(spec: ClusterSpec, options: TokenOptions): Promise<void> {
  const { controlPlane, ttlMs = (controlPlane ? 2 : 24) * hourMs, description, waitMs, output } = options;
  const address = requireReachable(spec);
  if (controlPlane && (ttlMs === 0 || ttlMs > 24 * hourMs)) {
    throw usageError("A token with --control-plane opens all the cluster's keys, so its --ttl is at most 24h");
  }
  if (controlPlane) {
    const { convertToMultiMachine, reconfigureCluster } = await import("../cluster/operations/reshape/mod.ts");
    await reconfigureCluster(
      spec.name,
      { waitMs, report: printNote },
      (it) => convertToMultiMachine(it, Deno.hostname().toLowerCase()),
    );
  }
  const platform = cliPlatform();
  const client = adminClient(spec, platform);
  const ca = await Deno.readTextFile(`${dataDirectory(spec.name)}/${clusterPaths.pki}/ca.crt`);
  const server = `${address}:${spec.port}`;
  for (const [info, object] of objectsForJoining(kubeconfigOf(server, ca), sharedSpec(spec))) {
    await client.create(info, object).catch((error) => {
      if (!isAlreadyExists(error)) throw error;
    });
  }
  // The settings may have changed since the first token.
  await refreshJoinSettings(client, spec);
  const token = newToken((count) => platform.random.bytes(count));
  const expiresAtMs = ttlMs === 0 ? null : platform.clock.now() + ttlMs;
  const owner = await client.create(secrets, tokenSecret(token, { endsAt: expiresAtMs, description }));
  const certificateKey = controlPlane ? platform.random.bytes(32).toHex() : undefined;
  if (certificateKey !== undefined) {
    const encrypted = await encryptKeys(await collectKeys(spec, platform.disk), certificateKey);
    for (const [info, object] of sharedKeyObjects(token, owner, encrypted)) await client.create(info, object);
  }
  // Wait for the signature that `join` needs. After a machine loss or restore, no controller manager may be leading
  // yet.
  const isSigned = await poll(platform, { timeoutMs: Math.min(waitMs, signedWithinMs), intervalMs: 50 }, async () => {
    const info = await client.get<ConfigMap>(configMaps, clusterInfoConfigMap.name, clusterInfoConfigMap.namespace)
      .catch(() => null);
    return info?.data?.[signaturePrefix + token.id] !== undefined;
  });
  if (!isSigned) {
    printNote("The token works once a controller manager has signed it; deno task cluster status shows if one leads");
  }
  const hash = await caCertHash(ca);
  const command =
    `deno task cluster join ${server} --token ${tokenText(token)} --discovery-token-ca-cert-hash ${hash}` +
    (certificateKey === undefined ? "" : ` --control-plane --certificate-key ${certificateKey}`);
  if (output === "json") {
    const expires = expiresAtMs === null ? null : new Date(expiresAtMs).toISOString();
    const fields = { token: tokenText(token), server, caCertHash: hash, certificateKey, expires, command };
    return print(JSON.stringify(fields, null, 2));
  }
  printNote(
    `On the other machine, as root${expiresAtMs === null ? "" : `, until ${new Date(expiresAtMs).toISOString()}`}:`,
  );
  print(command);
}

function requireReachable(spec: ClusterSpec): string {
  if (spec.listen !== undefined && hasOtherMachines(spec)) return spec.listen;
  const problem = spec.listen === undefined ? "does not listen for other machines" : "has no network for their pods";
  throw usageError(`Cluster "${spec.name}" ${problem}`, {
    hint: "make one that does, as root: deno task cluster up --runtime container --listen ADDRESS",
  });
}

/** Returns the cluster-info kubeconfig in kubeadm's format, with an unnamed cluster and no user. */
function kubeconfigOf(server: string, ca: string): string {
  const cluster = { "certificate-authority-data": btoa(ca), server: `https://${server}` };
  const config = { apiVersion: "v1", clusters: [{ cluster, name: "" }], kind: "Config", users: null };
  return `${JSON.stringify(config)}\n`;
}

export async function tokenList(spec: ClusterSpec, output: "text" | "json"): Promise<void> {
  const fieldSelector = "type=bootstrap.kubernetes.io/token";
  const { items } = await adminClient(spec, cliPlatform())
    .list<Secret & KubeObject>(secrets, { namespace: tokenNamespace, fieldSelector });
  const tokens = items.map(({ data }) => {
    const of = (key: string) => fromUtf8(decodeBase64(data?.[key] ?? "") ?? new Uint8Array(0));
    const token = `${of("token-id")}.${of("token-secret")}`;
    return { token, expires: of("expiration") || null, description: of("description") };
  });
  if (output === "json") return print(JSON.stringify(tokens, null, 2));
  if (tokens.length === 0) return printNote("No tokens. deno task cluster token create makes one");
  print(table(
    ["TOKEN", "EXPIRES", "DESCRIPTION"],
    tokens.map(({ token, expires, description }) => [token, expires ?? "never", description]),
  ));
}

/** Deletes a bootstrap token. @param text the whole token, or its ID (the part before the dot) */
export async function tokenDelete(spec: ClusterSpec, text: string): Promise<void> {
  const id = parseToken(text)?.id ?? text;
  if (!/^[a-z0-9]{6}$/.test(id)) {
    throw usageError(`Invalid token "${text}": it is like abcdef.0123456789abcdef, or abcdef alone`);
  }
  await adminClient(spec, cliPlatform()).delete(secrets, secretName(id), tokenNamespace).catch((cause) => {
    if (!isNotFound(cause)) throw cause;
    throw notReadyError(`No token ${id}`, { hint: "deno task cluster token list shows them" });
  });
  ok(`deleted token ${id}; machines that joined with it stay in the cluster`);
}
