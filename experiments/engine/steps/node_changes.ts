/** The cordons and taints of a run. On a shared cluster they are journalled first, so that `chaos heal` can undo them. */
import type { Node } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import { nodes } from "../../../api/resources.ts";
import { errorMessage } from "../../../base/errors.ts";
import { isConflict, isNotFound, type RestClient } from "../../../client/mod.ts";
import { clusterPaths } from "../../../cluster/directory/portable.ts";
import type { Taint } from "../../../cluster/model/mod.ts";
import { failedError, notReadyError } from "../../../cluster/system/portable.ts";
import { poll } from "../../../platform/async/mod.ts";
import { readText } from "../../../platform/files.ts";
import type { Disk, Platform } from "../../../platform/mod.ts";

/** A cordon, or a taint with those of the same key and effect that it replaced. */
type NodeChange =
  & { readonly node: string }
  & (
    | { readonly taint?: undefined }
    | { readonly taint: Taint; readonly before: readonly Taint[] }
  );

/** The controllers change a node's other taints at any time, so a conditional patch needs several attempts. */
const maxTaintAttempts = 5;
/** The API may take this long to return after the faults that the same `chaos heal` has ended. */
const recoveryPoll = { timeoutMs: 30_000, intervalMs: 500 };

export class NodeChanges {
  readonly #client: RestClient;
  readonly #journal: { readonly disk: Disk; readonly directory: string; readonly owner: string } | null;
  /** The newest change comes first. */
  #changes: NodeChange[] = [];

  /** @param shared the cluster that outlives the run, if there is one */
  constructor(client: RestClient, shared: { disk: Disk; directory: string; owner: string } | null) {
    this.#client = client;
    this.#journal = shared && { ...shared, directory: journalDirectory(shared.directory) };
  }

  /** Records that the run is about to cordon a node. */
  willCordon(node: string): Promise<void> {
    return this.#save([{ node }, ...this.#changes]);
  }

  async uncordon(node: string): Promise<void> {
    await undoChange(this.#client, { node });
    await this.#save(this.#changes.filter((each) => each.node !== node || each.taint !== undefined));
  }

  async taint(node: string, taint: Taint): Promise<void> {
    const { same: before } = taintsLike(taint, await this.#client.get<Node>(nodes, node));
    await this.#save([{ node, taint, before }, ...this.#changes]);
    await replaceTaints(this.#client, node, taint, () => [taint]);
  }

  async undo(): Promise<void> {
    for (const change of this.#changes) await undoChange(this.#client, change);
    await this.#save([]);
  }

  async #save(changes: NodeChange[]): Promise<void> {
    this.#changes = changes;
    if (this.#journal === null) return;
    const { disk, directory, owner } = this.#journal;
    const path = `${directory}/${owner}.json`;
    if (changes.length === 0) return await disk.remove(path);
    await disk.mkdir(directory);
    await disk.writeFileAtomic(path, new TextEncoder().encode(JSON.stringify(changes)));
  }
}

/** Undoes the changes of every run that has left a journal. @returns a description of each @throws CliError */
export async function undoJournalledChanges(
  clusterDirectory: string,
  client: RestClient,
  platform: Pick<Platform, "disk" | "clock" | "timers">,
): Promise<string[]> {
  const { disk } = platform;
  const directory = journalDirectory(clusterDirectory);
  const lines: string[] = [];
  for (const name of await disk.list(directory)) {
    if (!name.endsWith(".json")) continue;
    for (const change of await readJournal(`${directory}/${name}`, disk)) {
      const { node, taint } = change;
      const line = `an experiment's ${
        taint === undefined ? "cordon" : `taint ${taint.key}:${taint.effect}`
      } of ${node}`;
      let cause: unknown;
      const tryUndo = () => undoChange(client, change).then(() => true, (error) => (cause = error, false));
      if (!await poll(platform, recoveryPoll, tryUndo)) {
        const hint = "the faults have ended; run chaos heal again once the API takes writes";
        throw notReadyError(`Cannot undo ${line}: ${errorMessage(cause)}`, { hint, cause });
      }
      lines.push(line);
    }
    await disk.remove(`${directory}/${name}`);
  }
  return lines;
}

async function readJournal(path: string, disk: Disk): Promise<NodeChange[]> {
  try {
    const changes = JSON.parse(await readText(disk, path));
    if (Array.isArray(changes) && changes.every((each) => typeof getPath(each, "node") === "string")) return changes;
    throw new Error("it is not a list of changes");
  } catch (cause) {
    throw failedError(`Cannot read ${path}: ${errorMessage(cause)}`, {
      hint: "delete it, and remove that experiment's cordons and taints with kubectl",
      cause,
    });
  }
}

function journalDirectory(clusterDirectory: string): string {
  return `${clusterDirectory}/${clusterPaths.experimentUndo}`;
}

async function undoChange(client: RestClient, change: NodeChange): Promise<void> {
  try {
    if (change.taint === undefined) {
      return void await client.patch(nodes, { name: change.node }, "merge", { spec: { unschedulable: null } });
    }
    const { node, taint, before } = change;
    // A taint that someone has changed or removed since is theirs, and stays as it is.
    const isOurs = ({ value = "" }: Taint) => value === (taint.value ?? "");
    await replaceTaints(client, node, taint, (present) => present.some(isOurs) ? before : present);
  } catch (error) {
    if (!isNotFound(error)) throw error;
  }
}

function taintsLike({ key, effect }: Taint, { spec }: Readonly<Node>): { same: Taint[]; others: Taint[] } {
  // The cast is safe, because the API validates the effect.
  const { same = [], others = [] } = Object.groupBy(
    (spec?.taints ?? []) as Taint[],
    (each) => each.key === key && each.effect === effect ? "same" : "others",
  );
  return { same, others };
}

/** Replaces a node's taints that have the key and effect of `like`. */
async function replaceTaints(
  client: RestClient,
  name: string,
  like: Taint,
  wanted: (present: readonly Taint[]) => readonly Taint[],
): Promise<void> {
  for (let attempt = 1;; attempt++) {
    const node = await client.get<Node>(nodes, name);
    const { same, others } = taintsLike(like, node);
    const taints = [...others, ...wanted(same)];
    const patch = { metadata: { resourceVersion: node.metadata?.resourceVersion }, spec: { taints } };
    try {
      return void await client.patch(nodes, { name }, "merge", patch);
    } catch (error) {
      if (!isConflict(error) || attempt === maxTaintAttempts) throw error;
    }
  }
}
