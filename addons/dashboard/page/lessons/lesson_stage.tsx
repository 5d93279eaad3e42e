/** The page of a lesson: its text beside one picture. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { StageView } from "../../demo_types.ts";
import type { StoryView } from "../../types.ts";
import { Account } from "../map/account.tsx";
import { ClusterPicture } from "../map/cluster_picture.tsx";
import type { PlaneFeed } from "../map/plane_feed.ts";
import { Plots } from "../map/requests.tsx";
import { Notes } from "../map/stage.tsx";
import { TourHeader } from "../map/tour_bar.tsx";
import { ApplyPicture } from "./apply_picture.tsx";
import { Task, type TaskProps } from "./task.tsx";

interface LessonStageProps extends Omit<TaskProps, "onReview"> {
  readonly story: StoryView;
  readonly stage: StageView;
  readonly plane: PlaneFeed;
  readonly panel: ComponentChildren;
}

export function LessonStage({ story, stage, plane, panel, ...task }: LessonStageProps) {
  const { tour, simulator } = task;
  /** The earlier part that the reader looks at again. The cluster stays as it is. */
  const [reviewed, setReviewed] = useState(-1);
  const earlier = task.lesson.earlier[reviewed];
  if (earlier === undefined && reviewed >= 0) setReviewed(-1);
  const lesson = earlier === undefined
    ? task.lesson
    : { ...task.lesson, ...earlier, partIndex: reviewed, isPassed: true, hasRun: true, missing: [] };
  const traffic = story.traffic.filter(({ name }) => tour.picture === "raft" || name !== "Kubernetes API");
  const isApply = tour.picture === "apply";
  return (
    <div class="stage demo lesson">
      <div class="card tour">
        <TourHeader tour={tour} plane={plane} isFinished={({ title }) => simulator.work.isFinished(title.en)} />
      </div>
      <div class="reading">
        <Task key={lesson.partIndex} {...task} lesson={lesson} onReview={setReviewed} />
        {!isApply && <Account lines={story.account.filter(({ isSummary }) => !isSummary)} />}
      </div>
      <div class="doing">
        {isApply
          ? <ApplyPicture lesson={lesson} nodes={stage.nodes} />
          : <ClusterPicture story={story} stage={stage} plane={plane} hasLinks={false} />}
        {!isApply && tour.picture !== "addresses" && <Plots traffic={traffic} />}
        {panel}
      </div>
      <Notes story={story} stage={stage} plane={plane} />
    </div>
  );
}
