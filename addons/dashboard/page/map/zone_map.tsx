/** Draws zones, their nodes and their pods, for the dashboard and for the demo. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { MapPod } from "../../core/map_pods.ts";
import type { Countdown, MapNode } from "../../demo_types.ts";
import { linkTo } from "../data/kinds.ts";
import { Badge } from "../ui/parts.tsx";
import { compareNatural, count, t } from "../ui/words.ts";
import { PlaceActions } from "./place_actions.tsx";
import type { PlaneFeed } from "./plane_feed.ts";

const drawn = { podsOfNode: 24, zones: 12 };
/** With more nodes in a zone, or more pods on a node, each pod gets one line of small type. */
const roomy = { nodesOfZone: 1, podsOfNode: 5, nameLength: 10 };

const podStates = { ready: "", starting: t("starting"), notReady: t("not ready"), ending: t("ending") };
const losses = { off: t("No power"), paused: t("Paused"), "cut off": t("Cut off") };

interface DrawnNode extends MapNode {
  /** Whether the Node does not exist, or the user may not read it. */
  readonly isAbsent?: boolean;
  readonly podCount?: number;
}

interface ZoneMapProps {
  readonly nodes: readonly DrawnNode[];
  /** Without pods, each zone shows only its counts. */
  readonly pods: readonly MapPod[] | null;
  readonly plane: PlaneFeed;
  /** Whether the page has a view of each object. */
  readonly hasLinks: boolean;
  headerOf?(zone: string): ComponentChildren;
  footerOf?(zone: string): ComponentChildren;
}

export function ZoneMap({ nodes: allNodes, pods, plane, hasLinks, headerOf, footerOf }: ZoneMapProps) {
  const [chosen, choose] = useState("");
  const { lostNodes = {}, story } = plane.view ?? {};
  const zones = [...Map.groupBy(allNodes, ({ zone }) => zone)].sort(([a], [b]) => compareNatural(a, b));
  const podsByNode = Map.groupBy(pods ?? [], ({ node }) => node);
  const lossOf = ({ name }: MapNode) => Object.hasOwn(lostNodes, name) ? lostNodes[name] : undefined;
  const isDense = zones.some(([, { length }]) => length > roomy.nodesOfZone) ||
    [...podsByNode.values()].some(({ length }) => length > roomy.podsOfNode) ||
    pods?.some((pod) => labelOf(pod).length > roomy.nameLength);

  const chooser = (name: string, target: string) => (
    <button
      type="button"
      class="chooser"
      aria-expanded={chosen === target}
      onClick={() => choose(chosen === target ? "" : target)}
    >
      {name}
    </button>
  );
  const actions = (name: string, target: string, nodes: readonly MapNode[], detailsLink?: string) =>
    chosen === target && (
      <PlaceActions
        name={name}
        target={target}
        nodes={nodes}
        plane={plane}
        detailsLink={detailsLink}
        onDone={() => choose("")}
      />
    );

  function nodeBox(node: MapNode) {
    const { name } = node;
    const loss = lossOf(node);
    const countdown = story?.stage?.countdowns.find((each) => each.node === name);
    return (
      <div key={name} class={`node ${loss ? "lost" : ""}`} role="group" aria-label={name}>
        <header>
          {chooser(name, `node/${name}`)}
          {loss && <Badge tone="bad">{losses[loss]}</Badge>}
          {node.isNotReady && <Badge tone="bad">NotReady</Badge>}
          {node.isCordoned && <Badge tone="warn">{t("Cordoned")}</Badge>}
        </header>
        {actions(name, `node/${name}`, [node], hasLinks ? linkTo("nodes", { name }) : undefined)}
        <Pods pods={podsByNode.get(name) ?? []} isLost={loss !== undefined} plane={plane} hasLinks={hasLinks} />
        {countdown && <Timer of={countdown} />}
      </div>
    );
  }

  return (
    <div class={`zone-list ${isDense ? "dense" : ""}`}>
      {zones.slice(0, drawn.zones).map(([zone, nodes]) => (
        <div key={zone} class="zone" role="group" aria-label={zone || t("No zone")}>
          <header>
            <h2>{zone ? chooser(zone, `zone=${zone}`) : t("No zone")}</h2>
            {headerOf?.(zone)}
          </header>
          {actions(zone, `zone=${zone}`, nodes)}
          {pods === null
            ? (
              <ZoneCounts
                nodes={nodes}
                lost={nodes.flatMap((node) => lossOf(node) ?? [])}
              />
            )
            : nodes.toSorted((a, b) =>
              compareNatural(a.name, b.name)
            ).map(nodeBox)}
          {footerOf?.(zone)}
        </div>
      ))}
    </div>
  );
}

function Timer({ of: { until, leftMs, totalMs } }: { of: Countdown }) {
  const phrase = until === "NotReady"
    ? "Kubernetes waits for a heartbeat: {0} s left"
    : "Kubernetes waits before it evicts: {0} s left";
  return (
    <p class="countdown" style={{ "--left": `${100 * leftMs / Math.max(1, totalMs)}%` }}>
      {t(phrase, Math.ceil(leftMs / 1_000))}
    </p>
  );
}

function ZoneCounts({ nodes, lost }: { nodes: readonly DrawnNode[]; lost: readonly (keyof typeof losses)[] }) {
  const ready = nodes.filter(({ isNotReady, isAbsent }) => !isNotReady && !isAbsent).length;
  return (
    <p class="counts">
      <b>{t("{0} of {1} ready", ready, nodes.length)}</b>
      {t("{0} pods", nodes.reduce((sum, { podCount = 0 }) => sum + podCount, 0))}
      {[...Map.groupBy(lost, (loss) => losses[loss])].map(([words, { length }]) => (
        <Badge key={words} tone="bad">{words}: {count(length)}</Badge>
      ))}
    </p>
  );
}

export function UnplacedPods({ pods, hasLinks }: { pods: readonly MapPod[]; hasLinks: boolean }) {
  const unplaced = pods.filter(({ node }) => node === "");
  return unplaced.length === 0 ? null : (
    <div class="row dense">
      <span>{t("Without a node")}</span>
      <Pods pods={unplaced} isLost={false} hasLinks={hasLinks} />
    </div>
  );
}

interface PodsProps {
  readonly pods: readonly MapPod[];
  readonly isLost: boolean;
  readonly plane?: PlaneFeed;
  readonly hasLinks: boolean;
}

function Pods({ pods, isLost, plane, hasLinks }: PodsProps) {
  const { podRates = {}, stage } = plane?.view?.story ?? {};
  // The pods of a Service with traffic come first, where its lines end.
  const served = new Set(stage?.services.map(({ name }) => name));
  const sorted = pods.toSorted((a, b) => Number(served.has(b.owner)) - Number(served.has(a.owner)));
  return (
    <ul class="pods">
      {sorted.slice(0, drawn.podsOfNode).map((pod) => (
        <PodBox
          key={`${pod.namespace}/${pod.name}`}
          pod={pod}
          rate={Object.hasOwn(podRates, pod.name) ? podRates[pod.name] ?? 0 : 0}
          isLost={isLost}
          hasLink={hasLinks}
        />
      ))}
      {pods.length > drawn.podsOfNode && <li>+{count(pods.length - drawn.podsOfNode)}</li>}
    </ul>
  );
}

/** The pods of a StatefulSet differ by their ordinals, and those of other workloads are interchangeable. */
function labelOf({ name, owner }: MapPod): string {
  return name.startsWith(owner) && /^-\d{1,3}$/.test(name.slice(owner.length)) ? name : owner;
}

/** A pod of a lost node keeps its status until Kubernetes notices, so the node's loss overrides that status. */
function PodBox({ pod, rate, isLost, hasLink }: { pod: MapPod; rate: number; isLost: boolean; hasLink: boolean }) {
  const { name, namespace, revision, colour, state } = pod;
  const isUnreachable = isLost && rate === 0;
  const words = pod.node === "" && state === "starting"
    ? t("Pending")
    : isUnreachable && state !== "ending"
    ? t("node lost")
    : podStates[state] || (rate > 0 ? t("{0} req/s", rate) : t("ready"));
  const Box = hasLink ? "a" : "div";
  return (
    <li>
      <Box
        class={`pod colour-${colour} ${isUnreachable ? `failing ${state === "ending" ? state : ""}` : state} ${
          rate > 0 ? "serving" : ""
        }`}
        href={hasLink ? linkTo("pods", { namespace, name }) : undefined}
        title={name}
        data-pod={`${namespace}/${name}`}
      >
        <b>
          <bdi>{labelOf(pod)}</bdi> <small>{revision}</small>
        </b>
        <span>{words}</span>
      </Box>
    </li>
  );
}
