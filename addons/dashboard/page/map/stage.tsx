/** The page of a demo, live or in virtual time: the tour, the way of requests, the cluster, and what was observed. */
import type { ComponentChildren } from "preact";
import { shortenedTimersNote, timerValuesOf } from "../../core/account.ts";
import { Badge, Stale } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import { Account } from "./account.tsx";
import { ClusterPicture, type PictureProps } from "./cluster_picture.tsx";
import { Plots } from "./requests.tsx";
import { TourBar } from "./tour_bar.tsx";

interface StageProps extends PictureProps {
  /** It stands above the account. */
  readonly panel?: ComponentChildren;
  readonly heading?: string | undefined;
}

export function Stage({ panel, heading, ...picture }: StageProps) {
  const { story, stage: { isApiWorking }, plane } = picture;
  const apiStatus = isApiWorking !== null && (
    <Badge tone={isApiWorking ? "good" : "bad"}>
      {isApiWorking ? t("Kubernetes API: accepts writes") : t("Kubernetes API: the last write failed")}
    </Badge>
  );
  return (
    <div class={`stage demo ${panel ? "with-panel" : ""}`}>
      {story.tour && <TourBar tour={story.tour} plane={plane} heading={heading} />}
      <ClusterPicture {...picture} />
      <div class="beside">
        {panel}
        <Account lines={story.account} status={apiStatus} />
      </div>
      <Plots traffic={story.traffic} />
      <Notes {...picture} />
    </div>
  );
}

export function Notes({ story, stage: { isApiWorking, shortened }, plane }: Omit<PictureProps, "hasLinks">) {
  return (
    <footer class="notes">
      <Stale reason={plane.error || (isApiWorking === false ? t("Kubernetes API: the last write failed") : "")} />
      {story.isSimulated && <span>{t("Containers and requests are modelled: no container runs.")}</span>}
      <span>
        {shortened
          ? t(shortenedTimersNote, ...timerValuesOf(shortened.own, shortened.upstream))
          : t("The timers are Kubernetes's own.")}
      </span>
    </footer>
  );
}
