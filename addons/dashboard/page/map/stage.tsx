/** The page of a demo, live or in virtual time: the tour, the way of requests, the cluster, and what was observed. */
import type { ComponentChildren } from "preact";
import { shortenedTimersNote, timerValuesOf } from "../../core/account.ts";
import type { ServiceView, StageView, WorkloadView } from "../../demo_types.ts";
import type { StoryView } from "../../types.ts";
import { Badge, Problem, Stale } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import { Account } from "./account.tsx";
import type { PlaneFeed } from "./plane_feed.ts";
import { Requests } from "./requests.tsx";
import { Routes } from "./routes.tsx";
import { StoreMember } from "./store_member.tsx";
import { TourBar } from "./tour_bar.tsx";
import { UnplacedPods, ZoneMap } from "./zone_map.tsx";

interface StageProps {
  readonly story: StoryView;
  readonly stage: StageView;
  readonly plane: PlaneFeed;
  /** Whether the page has a view of each object. */
  readonly hasLinks: boolean;
  /** It stands above the account. */
  readonly panel?: ComponentChildren;
}

const maxWorkloads = 24;

export function Stage({ story, stage, plane, hasLinks, panel }: StageProps) {
  const { nodes, pods, workloads, services, store, isApiWorking, shortened } = stage;
  const lastIndexOfAll = Math.max(0, ...store.map(({ lastIndex }) => lastIndex));
  const membersIn = (zone: string) =>
    store.filter((each) => each.zone === zone)
      .map((each) => <StoreMember key={each.name} member={each} lastIndexOfAll={lastIndexOfAll} />);
  const apiStatus = isApiWorking !== null && (
    <Badge tone={isApiWorking ? "good" : "bad"}>
      {isApiWorking ? t("Kubernetes API: accepts writes") : t("Kubernetes API: the last write failed")}
    </Badge>
  );
  return (
    <div class={`stage demo ${panel ? "with-panel" : ""}`}>
      {story.tour && <TourBar tour={story.tour} plane={plane} />}
      <section class="zones" aria-label={t("Zones")}>
        <ul class="workloads" aria-label={t("Workloads")}>
          {workloads.slice(0, maxWorkloads).map((each) => (
            <Workload key={`${each.kind} ${each.namespace}/${each.name}`} of={each} isBrief={workloads.length > 3} />
          ))}
          {workloads.length > maxWorkloads && <li>+{workloads.length - maxWorkloads}</li>}
        </ul>
        <div class="front">
          {services.length > 0 && <b class="client">{t("Client")}</b>}
          {services.map((each) => <Service key={`${each.namespace}/${each.name}`} of={each} />)}
        </div>
        <ZoneMap nodes={nodes} pods={pods} plane={plane} hasLinks={hasLinks} footerOf={membersIn} />
        <UnplacedPods pods={pods} hasLinks={hasLinks} />
        <Problem text={plane.actionError} />
        <Routes story={story} stage={stage} lostNodes={plane.view?.lostNodes ?? {}} />
      </section>
      <div class="beside">
        {panel}
        <Account lines={story.account} status={apiStatus} />
      </div>
      <div class="traffic">
        {story.traffic.map((each) => <Requests key={each.name} traffic={each} isBrief={story.traffic.length > 1} />)}
      </div>
      <footer class="notes">
        <Stale reason={plane.error || (isApiWorking === false ? t("Kubernetes API: the last write failed") : "")} />
        {story.isSimulated && (
          <span>{t("Containers and requests are modelled: no container runs, and no pod calls another.")}</span>
        )}
        <span>
          {shortened
            ? t(shortenedTimersNote, ...timerValuesOf(shortened.own, shortened.upstream))
            : t("The timers are Kubernetes's own.")}
        </span>
      </footer>
    </div>
  );
}

function Service({ of: { namespace, name, pods, failureRate } }: { of: ServiceView }) {
  return (
    <p class="service" data-service={`${namespace}/${name}`}>
      <b>
        Service <bdi>{name}</bdi>
      </b>
      <span>{t("pods listed: {0}", pods.length)}</span>
      {failureRate > 0 && <Badge tone="bad">{t("{0} req/s fail", Math.ceil(failureRate))}</Badge>}
    </p>
  );
}

function Workload({ of: { kind, name, desired, ready, load }, isBrief }: { of: WorkloadView; isBrief: boolean }) {
  const counts = t("{0} ready, {1} desired", ready, desired);
  return (
    <li class={ready < desired ? "warn" : "plain"} title={`${kind} ${name}: ${counts}`}>
      {!isBrief && `${kind} `}
      <b>
        <bdi>{name}</bdi>
      </b>{" "}
      {isBrief ? `${ready}/${desired}` : counts}
      {load && ` · ${t("load {0}, target {1}", load.current, load.target)}`}
    </li>
  );
}
