/** The dashboard's map of any cluster, from the objects that the signed-in user may list. */
import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { Pod } from "../../../../api/gen/types.ts";
import { type MapPod, mapPodsOf } from "../../core/map_pods.ts";
import type { ControlPlaneComponent } from "../../types.ts";
import { useLiveList, useScope } from "../data/hooks.ts";
import { corePath } from "../data/kinds.ts";
import { Badge, Button, Problem, Stale } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import type { NodeUsageFeed } from "./census_feed.ts";
import type { PlaneFeed } from "./plane_feed.ts";
import { UnplacedPods, ZoneMap } from "./zone_map.tsx";

/** Beyond these, a zone shows only its counts. The heat map has every node. */
const drawn = { nodes: 24, pods: 1_000 };

interface ZonesProps {
  readonly feed: NodeUsageFeed;
  readonly plane: PlaneFeed;
}

export function Zones(props: ZonesProps) {
  const { nodes, totals, news: { errors } } = props.feed;
  const isSmall = errors.pods !== null && nodes.length <= drawn.nodes && totals.pods.all <= drawn.pods;
  return isSmall ? <ZonesWithPods {...props} /> : <ZonesOfFeed {...props} pods={null} />;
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
  return <ZonesOfFeed {...props} pods={pods} tools={tools} />;
}

function ZonesOfFeed(
  { feed, plane, pods, tools }: ZonesProps & { pods: readonly MapPod[] | null; tools?: ComponentChildren },
) {
  // Without a leader, watches stay open and silent. Another machine's member may lead if all of these are well.
  const stores = plane.view?.components.filter(({ kind }) => kind === "store") ?? [];
  const noLeader = stores.some(({ state }) => state !== "ready") && !stores.some(({ leads }) => leads) &&
    t("The store has no leader");
  const error = feed.nodes.length > 0 &&
    (feed.news.errors.nodes || feed.news.errors.pods || plane.view && plane.error || noLeader);
  const nodes = feed.nodes.map(({ name, zone, state, isCordoned, requested }) => ({
    name,
    zone,
    isCordoned,
    isNotReady: state === "notReady",
    isAbsent: state === "absent",
    podCount: requested.pods,
  }));
  return (
    <section class="zones" aria-label={t("Zones")}>
      <ZoneMap
        nodes={nodes}
        pods={pods}
        plane={plane}
        hasLinks
        headerOf={(zone) =>
          stores.filter((each) => each.zone === zone).map((each) => <Member key={each.name} of={each} />)}
      />
      <Problem text={plane.actionError} />
      <footer class="row">
        <UnplacedPods pods={pods ?? []} hasLinks />
        <span class="grows">
          <Stale reason={error || ""} />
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
