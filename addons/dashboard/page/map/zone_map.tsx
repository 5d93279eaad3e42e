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
import { labelOf, PodBox } from "./pod_box.tsx";

const drawn = { podsOfNode: 24, zones: 12 };
/** With more nodes in a zone, or more pods on a node, each pod gets one line of small type. */
const roomy = { nodesOfZone: 1, podsOfNode: 5, nameLength: 10 };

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
          <span>{story?.tour && <small class="kind">{t("Node")}</small>} {chooser(name, `node/${name}`)}</span>
          {loss && <Badge tone="bad">{losses[loss]}</Badge>}
          {node.isNotReady && <Badge tone="bad">NotReady</Badge>}
          {node.isCordoned && <Badge tone="warn">{t("Cordoned")}</Badge>}
        </header>
        {actions(name, `node/${name}`, [node], hasLinks ? linkTo("nodes", { name }) : undefined)}
        {story?.tour?.picture === "addresses" && (
          <p class="address of-node">
            {t("Node IP")} <code>{node.ip}</code>
          </p>
        )}
        {story?.tour?.picture === "resources" && (
          <Reserved cpuMillis={node.cpuMillis ?? 0} pods={podsByNode.get(name) ?? []} />
        )}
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
            <h2>
              {story?.tour && <small class="kind">{t("Zone")}</small>}{" "}
              {zone ? chooser(zone, `zone=${zone}`) : t("No zone")}
            </h2>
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

/** Draws a node's CPU as a bar, of which each pod takes what it requests. */
function Reserved({ cpuMillis, pods }: { cpuMillis: number; pods: readonly MapPod[] }) {
  const shares = pods.map(({ colour, cpuMillis = 0 }) => ({ colour, millis: cpuMillis }))
    .filter(({ millis }) => millis > 0).sort((a, b) => b.millis - a.millis);
  const reserved = shares.reduce((sum, { millis }) => sum + millis, 0);
  return (
    <div class="reserved">
      <div aria-hidden="true">
        {shares.map(({ colour, millis }, i) => (
          <i key={i} class={`colour-${colour}`} style={{ width: `${100 * millis / cpuMillis}%` }}>{millis / 1_000}</i>
        ))}
      </div>
      {t("{0} of {1} cores", `${reserved / 1_000}`, `${cpuMillis / 1_000}`)}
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

export function UnplacedPods({ pods, plane, hasLinks }: Omit<PodsProps, "isLost">) {
  const unplaced = pods.filter(({ node }) => node === "");
  return unplaced.length === 0 ? null : (
    <div class="row dense unplaced">
      <span>{t("Without a node")}</span>
      <Pods pods={unplaced} isLost={false} plane={plane} hasLinks={hasLinks} />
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
  const { stage } = plane?.view?.story ?? {};
  // The pods of a Service with traffic come first, where its lines end.
  const served = new Set(stage?.services.map(({ name }) => name));
  const sorted = pods.toSorted((a, b) => Number(served.has(b.owner)) - Number(served.has(a.owner)));
  return (
    <ul class="pods">
      {sorted.slice(0, drawn.podsOfNode).map((pod) => (
        <PodBox
          key={`${pod.namespace}/${pod.name}`}
          pod={pod}
          plane={plane}
          isLost={isLost}
          hasLink={hasLinks}
        />
      ))}
      {pods.length > drawn.podsOfNode && <li>+{count(pods.length - drawn.podsOfNode)}</li>}
    </ul>
  );
}
