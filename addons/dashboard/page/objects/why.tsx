import { getPath, text } from "../../../../api/json_value.ts";
import { api, codeOf } from "../data/api.ts";
import { useAsyncValue } from "../data/hooks.ts";
import { pathOf } from "../data/kinds.ts";
import { Card, Table, Waiting } from "../ui/parts.tsx";
import { count, t } from "../ui/words.ts";
import type { ObjectViewProps } from "./actions.tsx";
import { Events } from "./events.tsx";

interface ScoredNode {
  readonly node: string;
  readonly total?: number;
  readonly scores?: Readonly<Record<string, number>>;
}

/** The fields of a `pods/why` response that the page displays. */
interface Explanation {
  readonly gate: string | null;
  readonly decision:
    | { node: string | null; ties: number; feasible: number; evaluated: number; nodes: ScoredNode[] }
    | null;
  readonly fitting: readonly ScoredNode[];
  readonly refusing: readonly { nodes: string[]; objections: { plugin: string; reasons: string[] }[] }[];
}

const shownMax = 5;

export function SchedulingExplanation({ kind, object: pod }: ObjectViewProps) {
  const node = text(getPath(pod, "spec", "nodeName"));
  const path = `${pathOf({ ...kind, apiVersion: "sauropod.dev/v1" }, pod.metadata)}/why`;
  const { value, error } = useAsyncValue(
    (signal) =>
      api<Explanation>(path, { signal }).catch((error) => codeOf(error) === 404 ? null : Promise.reject(error)),
    [node],
  );
  if (value === undefined) return <Waiting error={error} />;
  if (value === null) {
    return (
      <>
        <p class="notice plain">{t("No Sauropod scheduler knows this pod. Its events may tell more.")}</p>
        <Events
          namespace={pod.metadata?.namespace ?? ""}
          fieldSelector={`involvedObject.uid=${pod.metadata?.uid}`}
          shownMax={20}
        />
      </>
    );
  }
  const { gate, fitting, refusing } = value;
  const decision = value.decision?.node === node ? value.decision : null;
  const all = refusing.reduce((sum, { nodes }) => sum + nodes.length, fitting.length);
  const best = (decision?.nodes ?? fitting).filter(({ scores }) => scores).slice(0, shownMax);
  const objections = refusing.map(({ nodes, objections }) => [
    nodes.slice(0, shownMax).join(", ") + (nodes.length > shownMax ? ` +${count(nodes.length - shownMax)}` : ""),
    objections.map(({ plugin, reasons }) => (
      <p key={plugin}>
        <span class="chip">{plugin}</span> {reasons.join(", ")}
      </p>
    )),
  ]);
  return (
    <>
      <p class={node ? "notice good" : "notice warn"}>
        {[
          gate,
          decision && t("It went to {0}: {1} of {2} nodes fitted.", node, decision.feasible, decision.evaluated),
          decision && decision.ties > 1 && t("It was drawn by lot among {0} with the same score.", decision.ties),
          !decision && node && t("It is on {0}, by no decision on record.", node),
          t("{0} of {1} nodes would take it now.", fitting.length, all),
        ].filter(Boolean).join(" ")}
      </p>
      {best.length > 0 && (
        <Card title={decision ? t("Scores when it was placed") : t("Scores now")}>
          <Scores nodes={best} />
        </Card>
      )}
      {objections.length > 0 && (
        <Card title={t("What stands in its way now")}>
          <Table heads={[t("Nodes"), t("Reason")]} rows={objections} />
        </Card>
      )}
    </>
  );
}

function Scores({ nodes }: { nodes: readonly ScoredNode[] }) {
  const highest = Math.max(1, ...nodes.flatMap(({ scores = {} }) => Object.values(scores)));
  const bar = (score = 0) => (
    <>
      {score}
      <div class="bar">
        <i style={{ width: `${100 * score / highest}%` }} />
      </div>
    </>
  );
  const rows = Object.keys(nodes[0]?.scores ?? {}).map((
    plugin,
  ) => [plugin, ...nodes.map(({ scores }) => bar(scores?.[plugin]))]);
  const totals = [t("Total"), ...nodes.map(({ total }) => total)].map((each, i) => <b key={i}>{each}</b>);
  return <Table heads={[t("Plugin"), ...nodes.map(({ node }) => node)]} rows={[...rows, totals]} />;
}
