import { utf8 } from "../../base/bytes.ts";

/** Formats an etcd ID as 16 hex digits, as etcd's tools do. This is also our name for a real etcd's member. */
export function formatEtcdId(id: bigint): string {
  return id.toString(16).padStart(16, "0");
}

/** Converts a cluster or member name to etcd's 64-bit ID. 16 hex digits are parsed; other names are hashed (FNV-1a). */
export function etcdIdOf(name: string): bigint {
  if (name === "") return 0n;
  if (/^[0-9a-f]{16}$/.test(name)) return BigInt(`0x${name}`);
  let hash = 0xcbf2_9ce4_8422_2325n;
  for (const byte of utf8(name)) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100_0000_01b3n);
  return hash;
}
