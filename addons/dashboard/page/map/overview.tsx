import { useEffect, useState } from "preact/hooks";
import { useScope } from "../data/hooks.ts";
import { Events } from "../objects/events.tsx";
import { count, percent, t } from "../ui/words.ts";
import { Account } from "./account.tsx";
import type { NodeUsageFeed } from "./census_feed.ts";
import { HeatMap } from "./heat_map.tsx";
import { ControlPlane, Leaders } from "./plane.tsx";
import { usePlane } from "./plane_feed.ts";
import { Stage } from "./stage.tsx";
import { Zones } from "./zones.tsx";

export function Overview({ feed }: { feed: NodeUsageFeed }) {
  const { identity, namespace, at } = useScope();
  const [, setNews] = useState(feed.news);
  const plane = usePlane();
  useEffect(() => feed.show(namespace, at), [namespace, at]);
  useEffect(() => {
    feed.onNews = () => setNews(feed.news);
    feed.onNews();
    return () => void (feed.onNews = () => {});
  }, []);
  const story = plane.view?.story;
  return (
    <>
      <h1 class="unseen">{t("Live map")}</h1>
      {story?.stage ? <Stage story={story} stage={story.stage} plane={plane} hasLinks /> : (
        <div class="stage">
          <Zones feed={feed} plane={plane} />
          {story && <Account lines={story.account} />}
        </div>
      )}
      <div class="overview">
        <Workers feed={feed} />
        {identity.hasPlane && at === null ? <ControlPlane plane={plane} /> : <Leaders />}
        <Events namespace={namespace} title={t("Warnings")} fieldSelector="type=Warning" shownMax={4} />
      </div>
    </>
  );
}

function Workers({ feed }: { feed: NodeUsageFeed }) {
  const { errors, changesPerSecond } = feed.news;
  const { nodes, pods } = feed.totals;
  const share = (what: "cpu" | "memory", unit: number, phrase: "{0} of {1} cores" | "{0} of {1} GiB") => {
    const { part, whole } = feed.totals[what];
    const note = whole > 0 ? t(phrase, part < 10 * unit ? (part / unit).toFixed(1) : part / unit, whole / unit) : "";
    return { part, whole, note, asPercent: true, error: errors.pods || errors.nodes };
  };
  return (
    <>
      <div class="tiles">
        <Tile
          title={t("Nodes ready")}
          error={errors.nodes}
          part={nodes.ready + nodes.cordoned}
          whole={nodes.ready + nodes.cordoned + nodes.notReady}
          note={t("{0} cordoned", nodes.cordoned)}
        />
        <Tile
          title={t("Pods ready")}
          error={errors.pods}
          part={pods.all - pods.unready}
          whole={pods.all}
          note={t("{0} unscheduled · {1} changes/s", pods.waiting, changesPerSecond)}
        />
        <Tile title={t("CPU requested")} {...share("cpu", 1000, "{0} of {1} cores")} />
        <Tile title={t("Memory requested")} {...share("memory", 2 ** 30, "{0} of {1} GiB")} />
      </div>
      <HeatMap feed={feed} />
    </>
  );
}

interface TileProps {
  readonly title: string;
  readonly part: number;
  readonly whole: number;
  readonly note: string;
  /** The error message, or null while loading. */
  readonly error: string | null;
  readonly asPercent?: boolean;
}

function Tile({ title, part, whole, note, error, asPercent }: TileProps) {
  // The last figures stay while the API fails, and are marked.
  const isUnknown = Boolean(error) && whole === 0;
  return (
    <div class="card tile" role="group" aria-label={title}>
      <span>{title}</span>
      <b>
        {isUnknown ? "–" : asPercent ? percent(part, whole) : (
          <>
            {count(part)} <span>/ {count(whole)}</span>
          </>
        )}
      </b>
      <div class="bar">
        <i style={{ width: whole > 0 ? `${Math.round(100 * part / whole)}%` : 0 }} />
      </div>
      <small>{error === null ? t("Loading…") : isUnknown ? t("Not available") : error ? t("Stale") : note}</small>
    </div>
  );
}
