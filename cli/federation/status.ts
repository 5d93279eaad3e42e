import { getPath } from "../../api/json_value.ts";
import { errorMessage } from "../../base/errors.ts";
import { nullIfNotFound, type RestClient } from "../../client/mod.ts";
import { CliError, exitCode, scaledTimeout } from "../../cluster/system/mod.ts";
import {
  connect,
  listMembers,
  managedMembersOf,
  nameOf,
  readCredentials,
  readyCondition,
  withHubClient,
} from "../../cluster/operations/federation/mod.ts";
import { type HostProblem, unfinishedProblems } from "../../cluster/operations/doctor/mod.ts";
import { describeUnfinished, memberSpecOf } from "../../cluster/directory/mod.ts";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import { balancerUrl, type ClusterSpec } from "../../cluster/model/mod.ts";
import {
  type Cluster,
  clusterIdOf,
  clusterResourceBindings,
  Inventory,
  placesNothing,
  type ResourceBinding,
  resourceBindings,
  type UnaccountedObject,
} from "../../federation/mod.ts";
import { raceTimeout } from "../../platform/async/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { print, redraw, table } from "../output.ts";

/** The output of `federation status -o json`. Scripts rely on this shape. */
export interface FederationStatus {
  readonly name: string;
  readonly apiServer: string;
  readonly members: readonly MemberRow[];
  readonly placements: readonly Placement[];
  /** The interrupted commands, each with its remedy. It is absent if there are none. */
  readonly problems?: readonly HostProblem[];
}

interface MemberRow {
  readonly name: string;
  readonly state: "Ready" | "NotReady" | "Leaving";
  /** The reason why the member is not Ready, or "". */
  readonly message: string;
  /** The name of the member's local cluster, if `federation up` created it. */
  readonly cluster: string | null;
  readonly apiServer: string;
  readonly version: string;
  readonly zones: readonly string[];
  readonly region: string;
  readonly nodes: { readonly ready: number; readonly all: number };
  readonly taints: readonly string[];
  /** Hub-managed objects in the member that have no corresponding Work. Null if the search failed. */
  readonly unaccounted: readonly UnaccountedObject[] | null;
}

interface Placement {
  readonly namespace: string;
  readonly kind: string;
  readonly name: string;
  /** Null for kinds without replicas. The same applies to `members[].replicas`. */
  readonly replicas: number | null;
  /** `ready` is null while the member is not Ready. */
  readonly members: readonly { name: string; replicas: number | null; ready: number | null }[];
  /** Describes evictions in progress and unmet conditions, or is "" if there are none. */
  readonly detail: string;
}

/** The running searches for unaccounted objects, by member. */
type Searches = Map<string, Promise<MemberRow["unaccounted"]>>;

const periodMs = 1_000;
/** A search lists every kind of a member, so `--watch` repeats it less often. */
const searchPeriodMs = 10_000;
const searchLimitMs = 5_000;
/** The maximum number of table rows. `-o json` is not truncated. */
const shownRowsMax = 40;

/** Implements `cluster federation status`. @returns exit code 3 if a member is not Ready or a command has not finished */
export async function status(
  hub: ClusterSpec,
  { output, watch }: { readonly output: "text" | "json"; readonly watch: boolean },
): Promise<number> {
  const platform = cliPlatform();
  const format = (state: FederationStatus) =>
    output === "json"
      ? JSON.stringify(state, null, 2)
      : [statusText(state), ...state.problems?.map(({ cause, cure }) => `${cause}\n  ${cure}`) ?? []].join("\n\n");
  const searches: Searches = new Map();
  let searchedAt = platform.clock.monotonic();
  while (watch) {
    if (platform.clock.monotonic() - searchedAt >= searchPeriodMs) {
      searches.clear();
      searchedAt = platform.clock.monotonic();
    }
    const text = await readStatus(hub, searches, platform).then(format, (error) => {
      if (!(error instanceof CliError)) throw error;
      return errorMessage(error);
    });
    redraw(text.split("\n"));
    await platform.timers.sleep(periodMs);
  }
  const state = await readStatus(hub, searches, platform);
  print(format(state));
  const isReady = state.problems === undefined && state.members.every((each) => each.state === "Ready");
  return isReady ? exitCode.ok : exitCode.notReady;
}

function readStatus(hub: ClusterSpec, searches: Searches, platform: Platform): Promise<FederationStatus> {
  return withHubClient(hub, platform, async (client) => {
    const [members, ...bindings] = await Promise.all([
      listMembers(client),
      client.list<ResourceBinding>(resourceBindings).catch(nullIfNotFound),
      client.list<ResourceBinding>(clusterResourceBindings).catch(nullIfNotFound),
    ]);
    const rows = await Promise.all(members.map(async (member) => {
      const row = await memberRow(hub, member);
      const search = () => findUnaccounted(client, member, platform).catch(() => null);
      return {
        ...row,
        unaccounted: row.state === "Ready" ? await searches.getOrInsertComputed(row.name, search) : null,
      };
    }));
    const ready = new Set(rows.filter(({ state }) => state === "Ready").map(({ name }) => name));
    const leaving = rows.filter(({ state }) => state === "Leaving")
      .map(({ name }) => `federation leave ${name} --name ${hub.name}`);
    const problems = [
      ...await unfinishedProblems(hub, platform),
      ...leaving.map((repetition): HostProblem => ({
        check: "unfinished",
        ...describeUnfinished(hub.name, { verb: "federation leave", repetition, isMandatory: true }),
      })),
    ];
    return {
      ...problems.length > 0 && { problems },
      name: hub.name,
      apiServer: balancerUrl(hub),
      members: rows,
      placements: bindings.flatMap((list) => list?.items ?? []).filter((binding) => !placesNothing(binding)).map((
        binding,
      ) => placementOf(binding, ready)),
    };
  });
}

async function findUnaccounted(
  hub: RestClient,
  member: Cluster,
  platform: Platform,
): Promise<MemberRow["unaccounted"]> {
  using connection = connect(await readCredentials(hub, member), platform);
  const inventory = new Inventory(connection.client, await clusterIdOf(hub) ?? "");
  const search = inventory.unaccounted(hub, nameOf(member)).catch(() => null);
  return await raceTimeout(platform.timers, scaledTimeout(searchLimitMs), search, () => null);
}

async function memberRow(hub: ClusterSpec, member: Cluster): Promise<Omit<MemberRow, "unaccounted">> {
  const { metadata, spec, status } = member;
  const name = nameOf(member);
  const condition = readyCondition(member);
  const localSpec = managedMembersOf(hub).includes(name) ? await memberSpecOf(hub.name, name) : null;
  const isReady = condition?.status === "True";
  return {
    name,
    state: metadata?.deletionTimestamp ? "Leaving" : isReady ? "Ready" : "NotReady",
    message: isReady ? "" : condition?.message ?? "not probed yet",
    cluster: localSpec?.name ?? null,
    apiServer: spec.apiEndpoint,
    version: status?.kubernetesVersion ?? "",
    zones: spec.zones ?? (spec.zone ? [spec.zone] : []),
    region: spec.region ?? "",
    nodes: { ready: status?.nodeSummary?.readyNum ?? 0, all: status?.nodeSummary?.totalNum ?? 0 },
    taints: spec.taints?.map(({ key, effect }) => `${key}:${effect}`) ?? [],
  };
}

function placementOf({ spec, status }: ResourceBinding, readyMembers: ReadonlySet<string>): Placement {
  const { resource: { namespace = "", kind, name }, replicas = null, clusters = [], requiredBy = [] } = spec;
  // A dependency is placed in every cluster that runs a workload requiring it.
  const required = requiredBy.flatMap((each) => each.clusters).map(({ name }) => [name, null] as const);
  const byMember = new Map([...required, ...clusters.map(({ name, replicas = null }) => [name, replicas] as const)]);
  const members = [...byMember].map(([name, replicas]) => {
    const reported = status?.aggregatedStatus?.find((each) => each.clusterName === name);
    // Jobs and many custom resources lack `readyReplicas`, so their health is used instead.
    const count = Number(getPath(reported?.status, "readyReplicas") ?? (reported?.health === "Healthy" ? replicas : 0));
    const ready = replicas !== null && readyMembers.has(name) ? count : null;
    return { name, replicas, ready };
  });
  const evictions =
    spec.gracefulEvictionTasks?.map(({ fromCluster, reason }) => `leaving ${fromCluster} (${reason})`) ??
      [];
  const unmetConditions = status?.conditions?.filter((each) => each.status === "False").map((each) => each.message) ??
    [];
  return { namespace, kind, name, replicas, members, detail: [...evictions, ...unmetConditions].join("; ") };
}

export function statusText({ members, placements }: Pick<FederationStatus, "members" | "placements">): string {
  return [memberTable(members), placementTable(placements), unaccountedTable(members)].filter((part) => part !== "")
    .join("\n\n");
}

function memberTable(members: readonly MemberRow[]): string {
  return table(
    ["MEMBER", "STATE", "ZONES", "NODES", "VERSION", "API", "DETAIL"],
    members.map(({ name, state, zones, nodes, version, apiServer, message, taints, unaccounted }) => {
      const unsearched = state === "Ready" && unaccounted === null ? ["its objects could not be listed"] : [];
      const detail = message || [...taints, ...unsearched].join(",");
      return [name, state, zones.join(","), `${nodes.ready}/${nodes.all}`, version, apiServer, detail];
    }),
  );
}

function placementTable(placements: readonly Placement[]): string {
  if (placements.length === 0) return "";
  // Placements that need attention come first, then workloads.
  const rank = ({ detail, replicas }: Placement) => detail !== "" ? 0 : replicas !== null ? 1 : 2;
  const visiblePlacements = placements.toSorted((a, b) => rank(a) - rank(b)).slice(0, shownRowsMax);
  const text = table(
    ["NAMESPACE", "OBJECT", "MEMBERS", "DETAIL"],
    visiblePlacements.map(({ namespace, kind, name, members, detail }) => [
      namespace,
      `${kind.toLowerCase()}/${name}`,
      members.map(({ name, replicas, ready }) => replicas === null ? name : `${name} ${ready ?? "?"}/${replicas}`).join(
        ", ",
      ),
      detail,
    ]),
  );
  return text + more(placements.length - visiblePlacements.length);
}

function unaccountedTable(members: readonly MemberRow[]): string {
  const rows = members.flatMap((member) =>
    (member.unaccounted ?? []).map(({ namespace = "", kind, name, keptFor }) => [
      member.name,
      namespace,
      `${kind.toLowerCase()}/${name}`,
      keptFor === undefined ? "" : `not deleted, because of ${keptFor}`,
    ])
  );
  if (rows.length === 0) return "";
  return "Nothing on the hub accounts for these objects. Delete them in the member, or remove their label karmada.io/managed:\n" +
    table(["MEMBER", "NAMESPACE", "OBJECT", "DETAIL"], rows.slice(0, shownRowsMax)) + more(rows.length - shownRowsMax);
}

function more(hidden: number): string {
  return hidden > 0 ? `\nand ${hidden} more, which -o json shows` : "";
}
