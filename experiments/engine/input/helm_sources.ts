/** Tells from the `# Source:` comments of Helm's output which chart each object is from. */
import { type ListObserver, objectsIn } from "../../../cluster/operations/lifecycle/portable.ts";
import type { SourceObject, SourceObjects } from "./types.ts";

/** Helm writes the template's path, which begins with the chart's name. */
const sourceComment = /^# Source: ([^/\s]+)\/(?:templates|charts|crds)\//;

/** Parses a text. A comment holds for all objects up to the next one, because a template may have several. */
export function objectsWithCharts(file: string, text: string, onList?: ListObserver): SourceObjects {
  const objects = objectsIn(file, () => text, onList);
  if (!new RegExp(sourceComment, "m").test(text)) return { objects, assumptions: [] };
  let chart: string | undefined;
  const chartsByLine = text.split("\n").map((line) => chart = sourceComment.exec(line)?.[1] ?? chart);
  const withChart = (each: SourceObject): SourceObject => {
    const own = chartsByLine[(each.line ?? 1) - 1];
    return own === undefined ? each : { ...each, chart: own };
  };
  return { objects: objects.map(withChart), assumptions: [], isFromHelm: true };
}
