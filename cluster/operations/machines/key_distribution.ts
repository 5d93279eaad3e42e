/**
 * Distributes a changed EncryptionConfiguration to all control-plane machines. It is published in the cluster's
 * settings, encrypted with a key derived from the CA's. Each machine records in the roster which generation it uses.
 */
import { createHmac } from "node:crypto";
import { decodeTextFile } from "../../../base/text_file.ts";
import type { RestClient } from "../../../client/types.ts";
import { poll } from "../../../platform/async/mod.ts";
import { readText, writeText } from "../../../platform/files.ts";
import type { Disk } from "../../../platform/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { notReadyError } from "../../system/mod.ts";
import type { MachineControl } from "./control.ts";
import { changeRoster } from "./roster_object.ts";
import { decryptKeys, encryptKeys } from "./shared_keys.ts";
import { type MachineRoster, type RosterMachine, type SharedClusterSettings, withMachine } from "../../model/mod.ts";

const restartMs = 120_000;

async function sealingKey(disk: Disk, directory: string): Promise<string> {
  const caKey = await readText(disk, `${directory}/${clusterPaths.pki}/ca.key`);
  return createHmac("sha256", caKey).update("encryption configuration").digest("hex");
}

export async function sealEncryptionConfig(disk: Disk, directory: string, text: string): Promise<string> {
  return await encryptKeys({ files: { [clusterPaths.encryption]: text } }, await sealingKey(disk, directory));
}

/** Decrypts the published configuration. Returns null if the keys were never rotated. */
export async function unsealEncryptionConfig(
  disk: Disk,
  directory: string,
  { encryptionKeys }: SharedClusterSettings,
): Promise<string | null> {
  if (encryptionKeys === undefined) return null;
  return (await decryptKeys(encryptionKeys.sealed, await sealingKey(disk, directory))).files[clusterPaths.encryption] ??
    null;
}

export function readEncryptionConfig(disk: Disk, directory: string): Promise<string> {
  return disk.readFile(`${directory}/${clusterPaths.encryption}`).then(decodeTextFile);
}

export function writeEncryptionConfig(disk: Disk, directory: string, text: string): Promise<void> {
  return writeText(disk, `${directory}/${clusterPaths.encryption}`, text);
}

/** Writes the file, and restarts this machine's apiservers one at a time. */
export async function applyConfiguration(control: MachineControl, text: string, waitMs: number): Promise<void> {
  await writeEncryptionConfig(control.platform.disk, control.directory, text);
  for (const { name, kind } of (await control.status()).components) {
    if (kind !== "apiserver" && kind !== "all-in-one") continue;
    await control.replace(name);
    const isReady = async () => (await control.status()).components.some((each) => each.name === name && each.ready);
    if (await poll(control.platform, { timeoutMs: waitMs, intervalMs: 50 }, isReady)) continue;
    throw notReadyError(`${name} has not become ready with the new keys`, { hint: `deno task cluster logs ${name}` });
  }
}

/** The machines whose apiservers do not use the published keys yet, in the order in which they restart. */
export function machinesWithStaleKeys(
  roster: MachineRoster,
  { encryptionKeys }: SharedClusterSettings,
): RosterMachine[] {
  const generation = encryptionKeys?.generation ?? 0;
  return roster.machines.filter(({ state, keyGeneration = 0 }) => state !== "leaving" && keyGeneration !== generation);
}

/** Returns a function, called periodically, that applies the published keys when it is this machine's turn. */
export function createKeyUpdater(control: MachineControl): (client: RestClient) => Promise<void> {
  let applied: string | null = null;
  return async (client) => {
    const spec = await control.readSpec();
    const [next] = spec.roster === undefined ? [] : machinesWithStaleKeys(spec.roster, spec);
    if (next === undefined || next.id !== spec.machineId) return;
    const text = await unsealEncryptionConfig(control.platform.disk, control.directory, spec);
    if (text !== null && text !== applied) {
      const { canDecryptCurrent } = await import("../../host/apiserver/mod.ts");
      if (!canDecryptCurrent(text, await readEncryptionConfig(control.platform.disk, control.directory))) {
        throw new Error(
          `${clusterPaths.encryption} writes with a key that the rotating machine lacks: copy that key there`,
        );
      }
      await applyConfiguration(control, text, restartMs);
      applied = text;
    }
    const keyGeneration = spec.encryptionKeys?.generation ?? 0;
    await changeRoster(client, ({ roster }) => ({ roster: withMachine(roster, next.id, { keyGeneration }) }));
  };
}
