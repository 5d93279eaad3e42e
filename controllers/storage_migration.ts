import type { V1beta1StorageVersionMigration as Migration } from "../api/gen/types.ts";
import type { ResourceInfo } from "../api/resources.ts";
import { parseTime } from "../api/time.ts";
import { ApiError, type Informer, isNotFound, keyOf, type RestClient, splitKey } from "../client/mod.ts";
import { type Decision, makeDecision } from "./core/action.ts";
import { enterPhase, isInPhase, pruneStoredVersions } from "./core/storage_migration.ts";
import { tryAll } from "./execute.ts";
import type { Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { waitForInformers } from "./look_up.ts";
import { onLatestState } from "./owned.ts";
import type { Controller, ReconcileContext } from "./runner.ts";

/** The HTTP statuses for which a retry cannot succeed. */
const nonRetryableCodes = [400, 403, 405, 413, 422];

/** A migration's in-memory progress. A new leader starts over, but migrated objects cause no further writes. */
interface Pass {
  /** The CRD's generation when the pass began. A later generation may have another storage version. */
  readonly generation: number | undefined;
  /** The keys of the objects that remain to be migrated. */
  readonly left: Set<string>;
}

/** Sends an empty patch to every object, so that the apiserver rewrites those with an old version or encryption key. */
export function storageMigrator(migrations: Informer<Migration>, informers: Informers, client: RestClient): Controller {
  /** The pass of each migration, by its UID. */
  const passes = new Map<string | undefined, Pass>();

  /** @returns the error message of a permanent failure @throws on a transient failure */
  async function rewrite(info: ResourceInfo, { left }: Pass, signal: AbortSignal): Promise<string | undefined> {
    let rejection: string | undefined;
    await tryAll([...left], signal, async (key) => {
      if (rejection !== undefined) return;
      try {
        await client.patch(info, splitKey(key), "merge", {});
        left.delete(key);
      } catch (error) {
        if (isNotFound(error)) left.delete(key);
        else if (error instanceof ApiError && nonRetryableCodes.includes(error.code)) {
          rejection = `${key}: ${error.message}`;
        } else throw error;
      }
    });
    return rejection;
  }

  async function advance(migration: Readonly<Migration>, { now, rebase, signal }: ReconcileContext): Promise<Decision> {
    const { uid, creationTimestamp = "" } = migration.metadata ?? {};
    const { group = "", resource } = migration.spec?.resource ?? {};
    await waitForInformers(client, [informers.customResourceDefinitions]);
    const watched = informers.all.find(({ info }) => info.group === group && info.resource === resource);
    if (watched === undefined) {
      if (now - rebase(parseTime(creationTimestamp) ?? 0) < limits.unknownResourceTimeoutMs) {
        return makeDecision([], limits.unknownResourcePollMs);
      }
      return makeDecision([enterPhase(migration, "Failed", now, "resource does not exist in discovery")]);
    }
    const definition = informers.customResourceDefinitions.get(`${resource}.${group}`);
    const generation = definition?.metadata?.generation;
    let pass = passes.get(uid);
    if (pass === undefined || pass.generation !== generation) {
      await waitForInformers(client, [watched.informer]);
      pass = { generation, left: new Set(watched.informer.list().map(keyOf)) };
      passes.set(uid, pass);
    }
    if (!isInPhase(migration, "Running")) {
      const status = { resourceVersion: watched.informer.resourceVersion, ...migration.status };
      return makeDecision([enterPhase({ ...migration, status }, "Running", now)]);
    }
    const refusal = await rewrite(watched.info, pass, signal);
    if (refusal !== undefined) return makeDecision([enterPhase(migration, "Failed", now, refusal)]);
    return makeDecision([
      ...(definition === undefined ? [] : [pruneStoredVersions(definition)]),
      enterPhase(migration, "Succeeded", now),
    ]);
  }

  return {
    name: "storage-version-migrator",
    objects: migrations,
    keys: () => migrations.list().map(keyOf),
    subscribe: (enqueue) =>
      onLatestState(migrations, (object) => enqueue(keyOf(object)), ({ metadata }) => passes.delete(metadata?.uid)),
    async sync(key, context) {
      const migration = migrations.get(key);
      if (migration === undefined || isInPhase(migration, "Succeeded", "Failed")) {
        passes.delete(migration?.metadata?.uid);
      } else await context.execute(await advance(migration, context));
    },
  };
}
