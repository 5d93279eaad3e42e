import { useMemo, useState } from "preact/hooks";
import type { Pod } from "../../../../api/gen/types.ts";
import type { HeatMapCell } from "../../core/census.ts";
import { type MapPod, mapPodsOf } from "../../core/map_pods.ts";
import type { ControlPlaneComponent } from "../../types.ts";
import { useIsAllowed, useLiveList, useScope } from "../data/hooks.ts";
import { corePath, linkTo } from "../data/kinds.ts";
import { Badge, Button, Problem, Stale } from "../ui/parts.tsx";
import { compareNatural, count, t } from "../ui/words.ts";
import type { NodeUsageFeed } from "./census_feed.ts";
import { PlaceActions } from "./place_actions.tsx";
import type { PlaneFeed } from "./plane_feed.ts";

/** Beyond these, a zone shows only its counts, and a node only its first pods. The heat map has every node. */
const drawn = { nodes: 24, podsInAll: 1_000, podsOfNode: 24, zones: 12 };

const podStates = { ready: "", starting: t("starting"), notReady: t("not ready"), ending: t("ending") };
const losses = { off: t("No power"), paused: t("Paused"), "cut off": t("Cut off") };

interface ZonesProps {
  readonly feed: NodeUsageFeed;
  readonly plane: PlaneFeed;
}

export function Zones(props: ZonesProps) {
  const { nodes, totals, news: { errors } } = props.feed;
  const isSmall = errors.pods !== null && nodes.length <= drawn.nodes && totals.pods.all <= drawn.podsInAll;
  return isSmall ? <ZonesWithPods {...props} /> : <ZoneMap {...props} pods={null} />;
}

function ZonesWithPods(props: ZonesProps) {
  const { namespace, at } = useScope();
  const [showsSystem, setShowsSystem] = useState(false);
  const { items } = useLiveList<Pod>({ path: corePath("pods", { namespace }), at });
  const replicaSets = useLiveList({ path: `/apis/apps/v1/${namespace && `namespaces/${namespace}/`}replicasets`, at });
  const colours = useMemo(() => new Map<string, number>(), []);
  const colourOf = (owner: string) => colours.set(owner, colours.get(owner) ?? colours.size).get(owner) ?? 0;
  const pods = mapPodsOf(items, replicaSets.items, { showsSystem: showsSystem || namespace !== "", colourOf });
  const tools = <Button pressed={showsSystem} onClick={() => setShowsSystem(!showsSystem)}>{t("System pods")}</Button>;
  return <ZoneMap {...props} pods={pods} tools={tools} />;
}

function ZoneMap(
  { feed, plane, pods, tools }: ZonesProps & { pods: readonly MapPod[] | null; tools?: preact.ComponentChildren },
) {
  const mayDrain = useIsAllowed({ verb: "patch", resource: "nodes" });
  const { lostNodes = {}, components = [], story } = plane.view ?? {};
  const zones = [...Map.groupBy(feed.nodes, ({ zone }) => zone)].sort(([a], [b]) => compareNatural(a, b));
  const lossOf = ({ name }: HeatMapCell) => Object.hasOwn(lostNodes, name) ? lostNodes[name] : undefined;
  const podsOn = (node: string) => pods?.filter((each) => each.node === node) ?? [];
  const podList = (own: readonly MapPod[], isLost = false) => (
    <ul class="pods">
      {own.slice(0, drawn.podsOfNode).map((pod) => (
        <PodBox key={`${pod.namespace}/${pod.name}`} pod={pod} isLost={isLost} rate={story?.podRates[pod.name]} />
      ))}
      {own.length > drawn.podsOfNode && <li>+{count(own.length - drawn.podsOfNode)}</li>}
    </ul>
  );
  // Without a leader, watches stay open and silent. Another machine's member may lead if all of these are well.
  const stores = components.filter(({ kind }) => kind === "store");
  const noLeader = stores.some(({ state }) => state !== "ready") && !stores.some(({ leads }) => leads) &&
    t("The store has no leader");
  const error = feed.nodes.length > 0 &&
    (feed.news.errors.nodes || feed.news.errors.pods || plane.view && plane.error || noLeader);
  return (
    <section class="zones" aria-label={t("Zones")}>
      <div class="zone-list">
        {zones.slice(0, drawn.zones).map(([zone, nodes]) => (
          <div key={zone} class="zone" role="group" aria-label={zone || t("No zone")}>
            <header>
              <h2>{zone || t("No zone")}</h2>
              {components.filter((each) =>
                each.kind === "store" && each.zone === zone
              ).map((each) => <Member key={each.name} of={each} />)}
            </header>
            {zone && <PlaceActions name={zone} target={`zone=${zone}`} {...{ nodes, plane, mayDrain }} />}
            {pods === null
              ? (
                <ZoneCounts
                  nodes={nodes}
                  lost={nodes.flatMap((node) => lossOf(node) ?? [])}
                />
              )
              : nodes.map((node) => {
                const loss = lossOf(node);
                return (
                  <div key={node.name} class={`node ${loss ? "lost" : ""}`} role="group" aria-label={node.name}>
                    <header>
                      <a href={linkTo("nodes", { name: node.name })}>{node.name}</a>
                      {loss && <Badge tone="bad">{losses[loss]}</Badge>}
                      {node.state === "notReady" && <Badge tone="bad">NotReady</Badge>}
                      {node.isCordoned && <Badge tone="warn">{t("Cordoned")}</Badge>}
                    </header>
                    {podList(podsOn(node.name), loss !== undefined)}
                    <PlaceActions
                      name={node.name}
                      target={`node/${node.name}`}
                      nodes={[node]}
                      {...{ plane, mayDrain }}
                    />
                  </div>
                );
              })}
          </div>
        ))}
      </div>
      <Problem text={plane.actionError} />
      <footer class="row">
        {podsOn("").length > 0 && <span>{t("Without a node")}</span>}
        {podsOn("").length > 0 && podList(podsOn(""))}
        <span class="grows">
          <Stale reason={error || ""} />
          {story?.isSimulated && <Badge tone="plain">{t("Pods and requests are simulated")}</Badge>}
        </span>
        {tools}
      </footer>
    </section>
  );
}

function Member({ of: { name, state, leads } }: { of: ControlPlaneComponent }) {
  const role = leads ? t("leader") : t("follower");
  const words =
    { ready: role, starting: t("starting"), down: t("down"), paused: t("paused"), isolated: t("isolated") }[state];
  return <Badge tone={state === "ready" ? leads ? "good" : "plain" : "bad"}>{leads ? "★ " : ""}{name} {words}</Badge>;
}

function ZoneCounts({ nodes, lost }: { nodes: readonly HeatMapCell[]; lost: readonly (keyof typeof losses)[] }) {
  const ready = nodes.filter(({ state }) => state === "ready" || state === "cordoned").length;
  return (
    <p class="counts">
      <b>{t("{0} of {1} ready", ready, nodes.length)}</b>
      {t("{0} pods", nodes.reduce((sum, { requested }) => sum + requested.pods, 0))}
      {[...Map.groupBy(lost, (loss) => losses[loss])].map(([words, { length }]) => (
        <Badge key={words} tone="bad">{words}: {count(length)}</Badge>
      ))}
    </p>
  );
}

/** A pod of a lost node keeps its status until Kubernetes notices, and gets requests that fail. */
function PodBox(
  { pod: { name, namespace, owner, revision, colour, state }, rate = 0, isLost }: {
    pod: MapPod;
    rate?: number;
    isLost: boolean;
  },
) {
  const isFailing = isLost && state === "ready";
  return (
    <li>
      <a
        class={`pod colour-${colour} ${isFailing ? "failing" : state}`}
        href={linkTo("pods", { namespace, name })}
        title={name}
      >
        <b class={owner.length > 5 ? "long" : ""}>
          <bdi>{owner}</bdi> {revision}
        </b>
        <span>
          {isFailing ? `✕ ${t("no answer")}` : podStates[state] || (rate > 0
            ? (
              <>
                <i aria-hidden="true" />
                {t("{0} req/s", rate)}
              </>
            )
            : `✓ ${t("ready")}`)}
        </span>
      </a>
    </li>
  );
}
