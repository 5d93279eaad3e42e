/** The cordons and taints of a run. On a shared cluster they are journalled first, so that `chaos heal` can undo them. */
import type { Node } from "../../api/gen/types.ts";
import { nodes } from "../../api/resources.ts";
import { isConflict, isNotFound, type RestClient } from "../../client/mod.ts";
import { clusterPaths, dataDirectory } from "../../cluster/directory/mod.ts";
import type { Taint } from "../../cluster/model/mod.ts";
import type { Disk } from "../../platform/mod.ts";

/** A cordon, or a taint with those of the same key and effect that it replaced. */
type NodeChange =
  & { readonly node: string }
  & (
    | { readonly taint?: undefined }
    | { readonly taint: Taint; readonly before: readonly Taint[] }
  );

/** The controllers change a node's other taints at any time, so a conditional patch needs several attempts. */
const maxTaintAttempts = 5;

export class NodeChanges {
  readonly #client: RestClient;
  readonly #journal: { readonly disk: Disk; readonly directory: string; readonly owner: string } | null;
  /** The newest change comes first. */
  #changes: NodeChange[] = [];

  /** @param shared the cluster that outlives the run, if there is one */
  constructor(client: RestClient, shared: { disk: Disk; cluster: string; owner: string } | null) {
    this.#client = client;
    this.#journal = shared && { ...shared, directory: journalDirectory(shared.cluster) };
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
    await replaceTaints(this.#client, node, taint, [taint]);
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

/** Undoes the changes of every run that has left a journal. @returns a description of each */
export async function undoJournalledChanges(cluster: string, client: RestClient, disk: Disk): Promise<string[]> {
  const directory = journalDirectory(cluster);
  const lines: string[] = [];
  for (const name of await disk.list(directory)) {
    if (!name.endsWith(".json")) continue;
    const changes: NodeChange[] = JSON.parse(new TextDecoder().decode(await disk.readFile(`${directory}/${name}`)));
    for (const change of changes) {
      await undoChange(client, change);
      const { node, taint } = change;
      lines.push(`an experiment's ${taint === undefined ? "cordon" : `taint ${taint.key}:${taint.effect}`} of ${node}`);
    }
    await disk.remove(`${directory}/${name}`);
  }
  return lines;
}

function journalDirectory(cluster: string): string {
  return `${dataDirectory(cluster)}/${clusterPaths.experimentUndo}`;
}

async function undoChange(client: RestClient, change: NodeChange): Promise<void> {
  try {
    if (change.taint !== undefined) await replaceTaints(client, change.node, change.taint, change.before);
    else await client.patch(nodes, { name: change.node }, "merge", { spec: { unschedulable: null } });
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
async function replaceTaints(client: RestClient, name: string, like: Taint, wanted: readonly Taint[]): Promise<void> {
  for (let attempt = 1;; attempt++) {
    const node = await client.get<Node>(nodes, name);
    const taints = [...taintsLike(like, node).others, ...wanted];
    const patch = { metadata: { resourceVersion: node.metadata?.resourceVersion }, spec: { taints } };
    try {
      return void await client.patch(nodes, { name }, "merge", patch);
    } catch (error) {
      if (!isConflict(error) || attempt === maxTaintAttempts) throw error;
    }
  }
}
