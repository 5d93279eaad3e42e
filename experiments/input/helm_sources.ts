/** Tells from the `# Source:` comments of Helm's output which chart each object is from. */
import { type ListObserver, objectsIn } from "../../cluster/operations/lifecycle/portable.ts";
import type { SourceObject, SourceObjects } from "./types.ts";

/** Helm writes the template's path, which begins with the chart's name. */
const sourceComment = /^# Source: ([^/\s]+)\/(?:templates|charts|crds)\/.*/;

/** Parses a text. A comment holds for all objects up to the next one, because a template may have several. */
export function objectsWithCharts(file: string, text: string, onList?: ListObserver): SourceObjects {
  const objects = objectsIn(file, () => text, onList);
  if (!new RegExp(sourceComment, "m").test(text)) return { objects, assumptions: [] };
  let comment: RegExpExecArray | null = null;
  const commentsByLine = text.split("\n").map((line) => comment = sourceComment.exec(line) ?? comment);
  const withChart = (each: SourceObject): SourceObject => {
    const [line = "", chart] = commentsByLine[(each.line ?? 1) - 1] ?? [];
    return chart === undefined ? each : { ...each, chart, isTemplate: line.includes("/templates/") };
  };
  return { objects: objects.map(withChart), assumptions: [], isFromHelm: true };
}
