import type { Condition, ObjectReference, Taint } from "../../../../api/gen/types.ts";
import { getPath } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { useLiveList, useScope, useTick } from "../data/hooks.ts";
import { linkTo, pathOf } from "../data/kinds.ts";
import { Events, Reference } from "../objects/events.tsx";
import { Badge, Card, Problem, Table, type Tone, Waiting } from "../ui/parts.tsx";
import { age, compareNatural, count, t } from "../ui/words.ts";

/** A cluster that serves this kind is the hub of a federation. */
export const memberKind = "clusters.cluster.karmada.io";

/** The fields of a Cluster that the page displays. */
interface Member extends KubeObject {
  readonly spec?: { readonly zones?: string[]; readonly taints?: Taint[] };
  readonly status?: {
    readonly kubernetesVersion?: string;
    readonly conditions?: Condition[];
    readonly nodeSummary?: { readonly totalNum?: number; readonly readyNum?: number };
  };
}

interface Target {
  readonly name: string;
  readonly replicas?: number;
}

/** The fields of a ResourceBinding that the page displays. */
interface Binding extends KubeObject {
  readonly spec: {
    readonly resource: ObjectReference;
    readonly replicas?: number;
    readonly clusters?: Target[];
    readonly requiredBy?: { readonly clusters?: Target[] }[];
    readonly gracefulEvictionTasks?: { readonly fromCluster: string; readonly reason?: string }[];
  };
  readonly status?: {
    readonly conditions?: Condition[];
    readonly aggregatedStatus?: {
      readonly clusterName: string;
      readonly applied?: boolean;
      readonly health?: string;
      readonly status?: unknown;
    }[];
  };
}

const shownMax = 100;
const bindings = { apiVersion: "work.karmada.io/v1alpha2", resource: "resourcebindings", namespaced: true };

function nameOf({ metadata }: KubeObject): string {
  return metadata?.name ?? "";
}

function readiness({ status }: Member): Condition | undefined {
  return status?.conditions?.find(({ type }) => type === "Ready");
}

function isReady(member: Member): boolean {
  return readiness(member)?.status === "True";
}

export function Federation() {
  const { namespace, at } = useScope();
  const { items, isLoading, error } = useLiveList<Member>({ path: "/apis/cluster.karmada.io/v1alpha1/clusters", at });
  const members = items.toSorted((a, b) => compareNatural(nameOf(a), nameOf(b)));
  useTick(1_000);
  return (
    <>
      <h1>{t("Federation")}</h1>
      {isLoading ? <Waiting /> : <Problem text={error} />}
      <div class="tiles">{members.map((member) => <MemberTile key={nameOf(member)} member={member} />)}</div>
      <Placements members={members} />
      <Events namespace={namespace} shownMax={20} />
    </>
  );
}

function MemberTile({ member }: { member: Member }) {
  const { spec, status } = member;
  const name = nameOf(member);
  const condition = readiness(member);
  const nodes = t("{0} of {1} nodes ready", status?.nodeSummary?.readyNum ?? 0, status?.nodeSummary?.totalNum ?? 0);
  return (
    <div class="card" role="group" aria-label={name}>
      <header>
        <h2>
          <a href={linkTo(memberKind, { name })}>{name}</a>
        </h2>
        <Badge tone={isReady(member) ? "good" : "bad"}>
          {isReady(member) ? "Ready" : "NotReady"} {age(condition?.lastTransitionTime)}
        </Badge>
      </header>
      <small>{[spec?.zones?.join(", "), nodes, status?.kubernetesVersion].filter(Boolean).join(" · ")}</small>
      {spec?.taints?.map(({ key, effect }) => <small key={key + effect}>{key}:{effect}</small>)}
      {!isReady(member) && condition?.message && <p class="notice bad">{condition.message}</p>}
    </div>
  );
}

function unmetConditions({ status }: Binding): string[] {
  return status?.conditions?.filter((each) => each.status === "False").map(({ message }) => message) ?? [];
}

/** Renders a row per object and a column per member. Evicting or failing objects come first, then workloads. */
function Placements({ members }: { members: readonly Member[] }) {
  const { namespace, at } = useScope();
  const { items, isLoading, error } = useLiveList<Binding>({ path: pathOf(bindings, { namespace }), at });
  const rank = (each: Binding) =>
    each.spec.gracefulEvictionTasks?.length || unmetConditions(each).length > 0
      ? 0
      : each.spec.replicas === undefined
      ? 2
      : 1;
  const visibleBindings = items.toSorted((a, b) => rank(a) - rank(b) || compareNatural(nameOf(a), nameOf(b))).slice(
    0,
    shownMax,
  );
  const rows = visibleBindings.map((binding) => [
    <Reference key="object" to={binding.spec.resource} />,
    binding.metadata?.namespace,
    ...members.map((member) => <MemberReplicas key={nameOf(member)} binding={binding} member={member} />),
    unmetConditions(binding).join(" "),
  ]);
  const more = items.length > visibleBindings.length && (
    <small>{t("{0} of {1}", visibleBindings.length, items.length)}</small>
  );
  return (
    <Card title={t("Placements")} tools={more}>
      {error && <p class="notice plain">{error}</p>}
      {rows.length === 0
        ? !error && <p class="empty">{isLoading ? t("Loading…") : t("Nothing here")}</p>
        : <Table heads={[t("Name"), t("Namespace"), ...members.map(nameOf), t("Reason")]} rows={rows} />}
    </Card>
  );
}

/** Renders the ready and assigned replicas in one member. The ready count is unknown if the member is not Ready. */
function MemberReplicas({ binding: { spec, status }, member }: { binding: Binding; member: Member }) {
  const name = nameOf(member);
  const assigned = spec.clusters?.find((each) => each.name === name);
  const isRequired = spec.requiredBy?.some(({ clusters }) => clusters?.some((each) => each.name === name));
  const eviction = spec.gracefulEvictionTasks?.find(({ fromCluster }) => fromCluster === name);
  const reported = status?.aggregatedStatus?.find(({ clusterName }) => clusterName === name);
  function share(): [Tone, string] {
    if (spec.replicas === undefined || assigned === undefined) {
      return !isReady(member) ? ["bad", "?"] : reported?.applied ? ["good", t("Applied")] : ["warn", t("Pending")];
    }
    const desiredReplicas = assigned.replicas ?? 0;
    // Jobs and many custom resources lack `readyReplicas`, so their health is used instead.
    const ready = Number(
      getPath(reported?.status, "readyReplicas") ?? (reported?.health === "Healthy" ? desiredReplicas : 0),
    );
    if (!isReady(member)) return ["bad", `? / ${count(desiredReplicas)}`];
    return [ready >= desiredReplicas ? "good" : "warn", `${count(ready)} / ${count(desiredReplicas)}`];
  }
  const [tone, words] = share();
  return (
    <>
      {(assigned || isRequired) && <Badge tone={tone}>{words}</Badge>}{" "}
      {eviction && <Badge tone="warn">{t("Leaving: {0}", eviction.reason ?? "")}</Badge>}
    </>
  );
}
