import type { Node } from "../../api/gen/types.ts";
import { namespaces } from "../../api/resources.ts";
import type { Features } from "../../api/versions/mod.ts";
import type { RestClient } from "../../client/mod.ts";
import { type ReplayedPlacement, Replayer } from "../core/replayer.ts";
import { Snapshot } from "../core/snapshot.ts";
import type { LoadedPluginDeps } from "../extension/loaded_plugin.ts";
import { openLookups } from "../lookups.ts";
import { needsWholeObjects, type ProfileSettings } from "../plugins/settings.ts";
import { evaluatorOf } from "./evaluator.ts";
import { RecordedHistory } from "./recorded_history.ts";

export interface ReplayRequest {
  /** The starting revision. Pods that were bound by then keep their nodes. */
  readonly from: number;
  readonly profiles: readonly ProfileSettings[];
  readonly seed: number;
  readonly features: Features;
  /** Nodes that exist throughout the replay, replacing any real nodes with the same names. */
  readonly withNodes: readonly Node[];
  readonly withoutNodes: readonly string[];
}

export interface ReplayResult {
  readonly from: number;
  readonly to: number;
  readonly pods: readonly Readonly<ReplayedPlacement>[];
}

/** Replays scheduling since a revision, without writing anything or calling extenders. @throws RangeError */
export async function replay(
  request: ReplayRequest,
  client: RestClient,
  deps: LoadedPluginDeps,
): Promise<ReplayResult> {
  const { from, profiles, seed, features, withNodes, withoutNodes } = request;
  const to = Number((await client.list(namespaces, { limit: 1 })).metadata.resourceVersion);
  if (from > to) throw new RangeError(`the cluster is at revision ${to}`);
  const history = new RecordedHistory(client, features, from, to);
  const lookups = openLookups(history.open, { whole: profiles.some(needsWholeObjects), features });
  const snapshot = new Snapshot(lookups.listers);
  const replayer = new Replayer(
    snapshot,
    await Promise.all(profiles.map((each) => evaluatorOf(each, features, deps))),
    seed,
  );

  const nameOf = ({ metadata }: Readonly<Node>) => metadata?.name ?? "";
  const overriddenNodes = new Set([...withoutNodes, ...withNodes.map(nameOf)]);
  const unseen = new Set(withoutNodes);
  const setNode = (node: Readonly<Node>) =>
    overriddenNodes.has(nameOf(node)) ? unseen.delete(nameOf(node)) : snapshot.setNode(node);
  for (const node of withNodes) snapshot.setNode(node);
  lookups.nodes.subscribe({
    added: setNode,
    updated: (_old, node) => setNode(node),
    deleted: (node) => overriddenNodes.has(nameOf(node)) || snapshot.removeNode(nameOf(node)),
  });
  lookups.pods.subscribe({
    added: (pod) => replayer.setPod(pod),
    updated: (_old, pod) => replayer.setPod(pod),
    deleted: (pod) => replayer.removePod(pod),
  });
  lookups.namespaces.subscribe({
    added: () => snapshot.topologyCounts.forget(),
    updated: () => snapshot.topologyCounts.forget(),
  });
  let hasClaims = false;
  lookups.devices.claims.subscribe({ added: () => hasClaims = true });

  for (const change of await history.read()) {
    change.play();
    if (hasClaims) await lookups.selectorsLoaded;
  }
  if (unseen.size > 0) throw new RangeError(`there was no node ${[...unseen].join(", ")}`);
  replayer.finish();
  return { from, to, pods: [...replayer.outcomes.values()] };
}
