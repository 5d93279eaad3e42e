/** Draws a demo's cluster: its workloads, Services, nodes and pods, and what the step's subject adds to them. */
import type { ServiceView, StageView, WorkloadView } from "../../demo_types.ts";
import type { DataObjectView } from "../../lesson_types.ts";
import type { StoryView } from "../../types.ts";
import { Badge, Problem } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import { statementText } from "./account.tsx";
import type { PlaneFeed } from "./plane_feed.ts";
import { Routes } from "./routes.tsx";
import { ControlPlaneShare, RaftMembers } from "./store_member.tsx";
import { UnplacedPods, ZoneMap } from "./zone_map.tsx";

export interface PictureProps {
  readonly story: StoryView;
  readonly stage: StageView;
  readonly plane: PlaneFeed;
  /** Whether the page has a view of each object. */
  readonly hasLinks: boolean;
}

const drawn = { workloads: 24, services: 24 };

export function ClusterPicture({ story, stage, plane, hasLinks }: PictureProps) {
  const { nodes, pods, workloads, services, store } = stage;
  const { picture: planned = "cluster", lesson, index = -1 } = story.tour ?? {};
  const isStoreHit = store.some(({ state, isCutOff }) => isCutOff || state === "down" || state === "paused");
  // Outside the steps, a reader who breaks the store has made it the subject.
  const picture = index < 0 && isStoreHit ? "raft" : planned;
  const showsControlPlane = picture === "zones" || picture !== "raft" && isStoreHit;
  const membersIn = (zone: string) =>
    showsControlPlane &&
    store.filter((each) => each.zone === zone).map((each) => <ControlPlaneShare key={each.name} member={each} />);
  return (
    <section class={`zones of-${picture}`} aria-label={t("Zones")}>
      {picture === "raft" && <RaftMembers members={store} />}
      <ul class="workloads" aria-label={t("Workloads")}>
        {workloads.slice(0, drawn.workloads).map((each) => (
          <Workload key={`${each.kind} ${each.namespace}/${each.name}`} of={each} isBrief={workloads.length > 3} />
        ))}
        {workloads.length > drawn.workloads && <li>+{workloads.length - drawn.workloads}</li>}
      </ul>
      {services.length > 0 && (
        <div class="front">
          <b class="client">{t("Client")}</b>
          {services.slice(0, drawn.services).map((each) => (
            <Service key={`${each.namespace}/${each.name}`} of={each} showsAddress={picture === "addresses"} />
          ))}
          {services.length > drawn.services && `+${services.length - drawn.services}`}
        </div>
      )}
      <ZoneMap nodes={nodes} pods={pods} plane={plane} hasLinks={hasLinks} footerOf={membersIn} />
      <UnplacedPods pods={pods} plane={plane} hasLinks={hasLinks} />
      {lesson !== undefined && lesson.objects.length > 0 && (
        <div class="data-objects">
          {lesson.objects.map((each) => <DataObject key={each.kind + each.name} of={each} />)}
        </div>
      )}
      <Problem text={plane.actionError} />
      <Routes story={story} stage={stage} lostNodes={plane.view?.lostNodes ?? {}} />
    </section>
  );
}

function Service({ of, showsAddress }: { of: ServiceView; showsAddress: boolean }) {
  const { namespace, name, pods, failureRate, clusterIP, problem } = of;
  return (
    <p class="service" data-service={`${namespace}/${name}`}>
      <b>
        Service <bdi>{namespace === "default" ? name : `${name}.${namespace}`}</bdi>
      </b>
      {showsAddress
        ? (
          <>
            <span>
              DNS <code>{name}.{namespace}.svc.cluster.local</code> →
            </span>
            <span class="address of-service">
              {t("Cluster IP")} <code>{clusterIP}</code>
            </span>
          </>
        )
        : <span>{t("pods listed: {0}", pods.length)}</span>}
      {failureRate > 0 && <Badge tone="bad">{t("{0} req/s fail", Math.ceil(failureRate))}</Badge>}
      {problem && <span class={`problem ${problem.tone}`}>{statementText(problem)}</span>}
    </p>
  );
}

function DataObject({ of: { kind, name, lines } }: { of: DataObjectView }) {
  return (
    <div data-object={`${kind}/${name}`}>
      <p>
        {kind} <b>{name}</b>
      </p>
      {lines.map((line, i) => <code key={i}>{line}</code>)}
    </div>
  );
}

function Workload(
  { of: { kind, name, desired, ready, load, limitedTo }, isBrief }: { of: WorkloadView; isBrief: boolean },
) {
  const counts = t("{0} ready, {1} desired", ready, desired);
  return (
    <li class={ready < desired ? "warn" : "plain"} title={`${kind} ${name}: ${counts}`}>
      {!isBrief && `${kind} `}
      <b>
        <bdi>{name}</bdi>
      </b>{" "}
      {isBrief ? `${ready}/${desired}` : counts}
      {load && ` · ${t("load {0}, target {1}", load.current, load.target)}`}
      {limitedTo !== undefined && ` · ${t("at its maximum of {0}", limitedTo)}`}
    </li>
  );
}
