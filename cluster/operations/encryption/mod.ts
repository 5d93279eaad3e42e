/**
 * Rotates the key for encryption at rest. Every apiserver can decrypt with a key before any encrypts with it, and a key
 * is removed only when no value needs it. A rotation can therefore be interrupted at any point and simply rerun.
 */
import { type StoredCodec, UnreadableValueError } from "../../../apiserver/mod.ts";
import { utf8 } from "../../../base/bytes.ts";
import { type Store, StoreError } from "../../../store/mod.ts";
import type { KeyValue } from "../../../store/types.ts";
import { clusterPaths, withUnfinishedRecord } from "../../directory/mod.ts";
import { failedError } from "../../system/mod.ts";
import {
  applyConfiguration,
  changeRoster,
  machinesWithStaleKeys,
  type PublishedRoster,
  readEncryptionConfig,
  readMachinesOverview,
  readRoster,
  sealEncryptionConfig,
} from "../machines/mod.ts";
import { storeAlarmProblems } from "../control/mod.ts";
import { storeMemberName } from "../../model/mod.ts";
import { type ReconfigureContext, waitFor, withStore } from "../reshape/mod.ts";
import {
  loadStoredCodec,
  parseEncryptionRules,
  withoutOldKeys,
  withReadKey,
  withWriteKey,
} from "../../host/apiserver/mod.ts";

const pageKeys = 200;

/** @throws CliError */
export async function rotateKey(reshaping: ReconfigureContext, { dropsOldKeys }: { readonly dropsOldKeys: boolean }) {
  const { spec, directory, platform: { disk, random }, report } = reshaping;
  await requireRotatable(reshaping);
  let generation = spec.roster === undefined ? 0 : await awaitMachines(reshaping);
  let text = await readEncryptionConfig(disk, directory);
  if (parseEncryptionRules(text).every(({ providers }) => providers[0]?.kind === "identity")) {
    throw failedError(`${directory}/${clusterPaths.encryption} encrypts nothing: every rule begins with identity`);
  }
  await forEachStale(reshaping, async () => {});
  async function distribute(next: string, done: string): Promise<void> {
    text = next;
    if (spec.roster === undefined) await applyConfiguration(reshaping, text, reshaping.waitMs);
    else await publish(reshaping, text, ++generation);
    report(done);
  }
  const name = `key-${random.bytes(4).toHex()}`;
  const secret = crypto.getRandomValues(new Uint8Array(32)).toBase64();
  const repetition = `encryption rotate${dropsOldKeys ? " --drop-old-keys" : ""} --name ${spec.name}`;
  await withUnfinishedRecord(
    { directory, disk },
    { verb: "encryption rotate", repetition, isMandatory: true },
    async () => {
      await distribute(withReadKey(text, { name, secret }), `every apiserver can read with the new key ${name}`);
      await distribute(withWriteKey(text, name), "every apiserver writes with it");
      report(`encrypted ${await rewrite(reshaping)} objects with it`);
      if (!dropsOldKeys) return;
      // Compact first, because a starting apiserver replays recent history, which only the old keys can decrypt.
      await withStore(reshaping, compactAll);
      await distribute(withoutOldKeys(text), "removed the old keys");
    },
  );
}

async function requireRotatable(reshaping: ReconfigureContext): Promise<void> {
  const { spec } = reshaping;
  if (spec.apiServer?.encryption !== true) {
    throw failedError(`Cluster "${spec.name}" encrypts nothing at rest`, {
      hint: "up --encrypt-secrets makes one that does",
    });
  }
  if (spec.store !== undefined) {
    throw failedError("Cannot rotate the key of a cluster whose store is an external etcd", {
      hint: "docs/security.md says how to do it by hand",
    });
  }
  // A restarted apiserver does not become ready while the store refuses writes.
  const [alarm] = await storeAlarmProblems(spec, reshaping.platform);
  if (alarm !== undefined) throw failedError(`Cannot rotate the key: ${alarm.cause}`, { hint: alarm.cure });
  if (spec.roster === undefined) return;
  const { roster, up } = await readMachinesOverview(reshaping);
  const isUp = ({ number }: { number: number }) => up.has(storeMemberName(number));
  const downMachine = roster.machines.find(({ state, members }) => state === "ready" && !members.some(isUp));
  if (downMachine === undefined) return;
  throw failedError(`Cannot rotate the key while machine ${downMachine.name} does not respond`, {
    hint: `start it, or remove it: deno task cluster machine remove ${downMachine.name} --name ${spec.name}`,
  });
}

async function publish(reshaping: ReconfigureContext, text: string, generation: number): Promise<void> {
  const encryptionKeys = {
    generation,
    sealed: await sealEncryptionConfig(reshaping.platform.disk, reshaping.directory, text),
  };
  await changeRoster(reshaping.client, ({ settings }) => {
    requireGeneration(settings.encryptionKeys?.generation ?? 0, generation - 1);
    return { settings: { ...settings, encryptionKeys } };
  });
  requireGeneration(await awaitMachines(reshaping), generation);
}

function requireGeneration(found: number, expected: number): void {
  if (found !== expected) throw failedError("Another machine is rotating the key", { hint: "let it finish" });
}

/** Waits until all machines use the published keys. @returns their generation */
async function awaitMachines(reshaping: ReconfigureContext): Promise<number> {
  let generation = 0;
  await waitFor(reshaping, async () => {
    // This fails while the apiservers are restarting.
    const published: PublishedRoster | null = await readRoster(reshaping.client).catch(() => null);
    if (published === null) return "The API does not respond";
    generation = published.settings.encryptionKeys?.generation ?? 0;
    const [next] = machinesWithStaleKeys(published.roster, published.settings);
    return next === undefined ? null : `Machine ${next.name} has not taken over the keys`;
  }, "all objects stay readable. Start or upgrade that machine (logs machines there says more), and run this again");
  return generation;
}

/** Re-encrypts every stale value with the new key. It writes directly to the store, so no webhook can reject it. */
async function rewrite(reshaping: ReconfigureContext): Promise<number> {
  let count = 0;
  await forEachStale(reshaping, async ({ key, value, modRevision }, store) => {
    // An object that has changed meanwhile was written with the new key.
    const { succeeded } = await store.txn({
      compare: [{ key, target: "mod", op: "=", value: modRevision }],
      success: [{ kind: "put", key, value, ignoreLease: true }],
      failure: [],
    });
    if (succeeded) count++;
  });
  return count;
}

/**
 * Visits every value that the first key of this machine's configuration has not encrypted, encrypted with that key.
 * @throws CliError for one that no key decrypts
 */
async function forEachStale(
  reshaping: ReconfigureContext,
  visit: (kv: KeyValue, store: Store) => Promise<void>,
): Promise<void> {
  const { spec, directory, platform } = reshaping;
  const codec = await loadStoredCodec(spec, directory, platform);
  await withStore(reshaping, async (store) => {
    const first = utf8("/registry/");
    const rangeEnd = utf8("/registry0");
    for (let from: Uint8Array = first;;) {
      const { kvs } = await store.range({ key: from, rangeEnd, limit: pageKeys });
      for (const kv of kvs) {
        const { plain, stale } = decrypt(codec, kv, directory);
        if (stale) await visit({ ...kv, value: codec.encrypt(kv.key, plain) }, store);
      }
      const last = kvs.at(-1);
      if (last === undefined) return;
      from = Uint8Array.of(...last.key, 0);
    }
  });
}

function decrypt(codec: StoredCodec, kv: KeyValue, directory: string): ReturnType<StoredCodec["decrypt"]> {
  try {
    return codec.decrypt(kv);
  } catch (cause) {
    if (!(cause instanceof UnreadableValueError)) throw cause;
    throw failedError(`Cannot rotate the key: ${cause.message}`, {
      hint:
        `no key was removed. Add the one that encrypted it to ${directory}/${clusterPaths.encryption}, and run this again`,
    });
  }
}

async function compactAll(store: Store): Promise<void> {
  try {
    await store.compact((await store.range({ key: utf8("/registry/") })).revision);
  } catch (error) {
    if (!(error instanceof StoreError && error.code === "Compacted")) throw error;
  }
}
