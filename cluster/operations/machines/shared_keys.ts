/**
 * Transfers the cluster's keys to a joining control plane as kubeadm does: encrypted in a Secret that only one token
 * can read and that is deleted with it. The decryption key appears only in the printed join command.
 */
import type { Secret } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { type ResourceInfo, roleBindings, roles, secrets } from "../../../api/resources.ts";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { ApiError } from "../../../client/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import { writeText } from "../../../platform/files.ts";
import type { Disk } from "../../../platform/mod.ts";
import { failedError, listDirectory, readTextIfPresent } from "../../system/mod.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { certificateAuthorities, type ClusterSpec } from "../../model/mod.ts";
import { binding } from "./join_objects.ts";
import { type BootstrapToken, tokenNamespace } from "./token.ts";

export interface SharedKeys extends Pick<ClusterSpec, "schedulerProfiles"> {
  /** The file contents, keyed by path in the cluster's directory. */
  readonly files: Readonly<Record<string, string>>;
}

const nonceBytes = 12;
const sharedPath = /^(pki|config)\/\w[\w.-]*$/;

export function isCertificateKey(text: string): boolean {
  return /^[0-9a-f]{64}$/.test(text);
}

/** Collects the CAs, the token signing key and the apiserver's files. Machines issue their other certificates. */
export async function collectKeys({ name, schedulerProfiles }: ClusterSpec, disk: Disk): Promise<SharedKeys> {
  const directory = dataDirectory(name);
  const pki = [...certificateAuthorities.flatMap((each) => [`${each}.crt`, `${each}.key`]), "sa.key", "sa.pub"];
  const config = await listDirectory(`${directory}/${clusterPaths.config}`, disk) ?? [];
  const paths = [
    ...pki.map((file) => `${clusterPaths.pki}/${file}`),
    ...config.map((file) => `${clusterPaths.config}/${file}`),
  ];
  const files: Record<string, string> = {};
  for (const path of paths.filter((each) => sharedPath.test(each))) {
    const text = await readTextIfPresent(`${directory}/${path}`, disk);
    if (text !== null) files[path] = text;
  }
  return { files, ...(schedulerProfiles === undefined ? {} : { schedulerProfiles }) };
}

export async function installKeys(disk: Disk, directory: string, { files }: SharedKeys): Promise<void> {
  await disk.mkdir(`${directory}/${clusterPaths.config}`);
  for (const [path, text] of Object.entries(files)) {
    if (sharedPath.test(path)) await writeText(disk, `${directory}/${path}`, text);
  }
}

/** @param key 32 bytes in hexadecimal @returns a nonce and the AES-GCM ciphertext, in base64 */
export async function encryptKeys(keys: SharedKeys, key: string): Promise<string> {
  const iv = crypto.getRandomValues(new Uint8Array(nonceBytes));
  const plain = new Uint8Array(utf8(JSON.stringify(keys)));
  const encrypted = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, await importKey(key), plain);
  return new Uint8Array([...iv, ...new Uint8Array(encrypted)]).toBase64();
}

/** @throws CliError if the key is wrong */
export async function decryptKeys(encrypted: string, key: string): Promise<SharedKeys> {
  const bytes = Uint8Array.fromBase64(encrypted);
  const parameters = { name: "AES-GCM", iv: bytes.subarray(0, nonceBytes) };
  const plain = await crypto.subtle.decrypt(parameters, await importKey(key), bytes.subarray(nonceBytes)).catch(() => {
    throw failedError("The --certificate-key is not the one that was created with this token", {
      hint: "copy the whole command that deno task cluster token create --control-plane has printed",
    });
  });
  return JSON.parse(fromUtf8(new Uint8Array(plain)));
}

function importKey(key: string): Promise<CryptoKey> {
  return crypto.subtle.importKey("raw", Uint8Array.fromHex(key), "AES-GCM", false, ["encrypt", "decrypt"]);
}

function keysName({ id }: BootstrapToken): string {
  return `sauropod-keys-${id}`;
}

/** Returns the keys' Secret and its RBAC objects. @param owner the token's Secret, as returned by the API */
export function sharedKeyObjects(
  token: BootstrapToken,
  owner: KubeObject,
  encrypted: string,
): [ResourceInfo, KubeObject][] {
  const name = keysName(token);
  const reference = {
    apiVersion: "v1",
    kind: "Secret",
    name: owner.metadata?.name ?? "",
    uid: owner.metadata?.uid ?? "",
  };
  const metadata = { name, namespace: tokenNamespace, ownerReferences: [reference] };
  const rules = [{ apiGroups: [""], resources: ["secrets"], resourceNames: [name], verbs: ["get"] }];
  const objects: [ResourceInfo, object][] = [
    [secrets, { data: { keys: encrypted } }],
    [roles, { rules }],
    [roleBindings, binding(name, "Role", name, ["User", `system:bootstrap:${token.id}`])],
  ];
  return objects.map(([info, object]) => [info, { ...object, metadata }]);
}

/** Downloads and decrypts the cluster's keys. @param guest a client authenticated with the token @throws CliError */
export async function fetchKeys(guest: RestClient, token: BootstrapToken, key: string): Promise<SharedKeys> {
  const { data } = await guest.get<Secret & KubeObject>(secrets, keysName(token), tokenNamespace).catch((cause) => {
    if (!(cause instanceof ApiError && (cause.code === 403 || cause.code === 404))) throw cause;
    throw failedError(`The token ${token.id} admits workers, and no control plane`, {
      hint: "on a control-plane machine, deno task cluster token create --control-plane prints the command",
    });
  });
  return await decryptKeys(data?.["keys"] ?? "", key);
}
