import { type TimelineEvent, type TimelineEventKind, timelineEventKinds } from "./timeline_event.ts";

const marks: Readonly<Record<TimelineEventKind, string>> = {
  change: ".",
  event: "e",
  election: "L",
  warning: "!",
  fault: "x",
  restart: "R",
};

/** Draws one lane per source, `columns` wide. If events share a column, the most severe is shown. */
export function drawTimeLine(happenings: readonly TimelineEvent[], columns: number): string[] {
  const times = happenings.map(({ at }) => at);
  const first = Math.min(...times);
  const last = Math.max(...times);
  const columnOf = (at: number) => last === first ? 0 : Math.round((at - first) / (last - first) * (columns - 1));
  const lanes = new Map<string, TimelineEventKind[]>();
  for (const { at, source, kind } of happenings.toSorted((a, b) => a.at - b.at)) {
    const lane = lanes.get(source) ?? [];
    lanes.set(source, lane);
    const column = columnOf(at);
    const existingKind = lane[column];
    if (existingKind === undefined || timelineEventKinds.indexOf(kind) > timelineEventKinds.indexOf(existingKind)) {
      lane[column] = kind;
    }
  }
  const width = Math.max(0, ...[...lanes.keys()].map((source) => source.length)) + 2;
  const startLabel = new Date(first).toISOString().slice(11, 23);
  const endLabel = `+${((last - first) / 1000).toFixed(3)} s`;
  return [
    "".padEnd(width) + startLabel + endLabel.padStart(Math.max(endLabel.length + 1, columns - startLabel.length)),
    ...[...lanes].map(([source, lane]) =>
      source.padEnd(width) + Array.from({ length: columns }, (_, i) => lane[i] === undefined ? " " : marks[lane[i]])
        .join("").trimEnd()
    ),
    "",
    timelineEventKinds.map((kind) => `${marks[kind]} ${kind}`).join("   "),
  ];
}
