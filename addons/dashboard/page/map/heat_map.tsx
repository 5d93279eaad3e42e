import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { HeatMapCell } from "../../core/census.ts";
import { useTask } from "../data/hooks.ts";
import { linkTo } from "../data/kinds.ts";
import { Button, Card, useSize } from "../ui/parts.tsx";
import { count, percent, t } from "../ui/words.ts";
import type { NodeUsageFeed } from "./census_feed.ts";
import { HeatPainter, type Measure, podsOf, problemLabelOf, shades } from "./heat_painter.ts";

const measures = [["pods", "Pods"], ["cpu", "CPU"], ["memory", t("Memory")]] as const;

export function HeatMap({ feed: { nodes, news } }: { feed: NodeUsageFeed }) {
  const [measure, setMeasure] = useState<Measure>("pods");
  const [chosen, choose] = useState(-1);
  const [spoken, speak] = useState("");
  const [theme, setTheme] = useState<Event>();
  const { ref, ...size } = useSize();
  const canvas = useRef<HTMLCanvasElement>(null);
  const painter = useRef<HeatPainter | null>(null);
  // Round the scale up to a multiple of 10, so that one more pod rarely recolours every node.
  const maxPodCount = useMemo(
    () => Math.ceil(nodes.reduce((most, { requested }) => Math.max(most, requested.pods), 1) / 10) * 10,
    [news],
  );

  useTask((signal) => addEventListener("themechange", setTheme, { signal }), []);
  useLayoutEffect(() => {
    painter.current = canvas.current && new HeatPainter(canvas.current, size, nodes.length);
  }, [nodes, size.width, size.height, theme]);
  useLayoutEffect(() => {
    nodes.forEach((cell, i) => {
      const whole = measure === "pods" ? maxPodCount : cell.allocatable[measure];
      painter.current?.paint(i, cell, measure, whole > 0 ? cell.requested[measure] / whole : 0);
    });
  }, [news, measure, size.width, size.height, theme]);

  const indexOf = ({ offsetX, offsetY }: MouseEvent) => painter.current?.indexAt(offsetX, offsetY) ?? -1;
  function open(index: number): void {
    if (nodes[index] !== undefined) location.hash = linkTo("nodes", { name: nodes[index].name });
  }
  function onKey(event: KeyboardEvent): void {
    if (event.key === "Enter") return open(chosen);
    const row = painter.current?.columns ?? 1;
    const step =
      { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -row, ArrowDown: row, Home: -Infinity, End: Infinity }[event.key];
    if (step === undefined) return;
    event.preventDefault();
    const next = Math.max(0, Math.min(nodes.length - 1, chosen + step));
    choose(next);
    speak(describe(nodes[next]));
  }

  const box = nodes[chosen] && painter.current?.box(chosen);
  const tools = measures.map(([each, words]) => (
    <Button
      key={each}
      pressed={each === measure}
      onClick={() => setMeasure(each)}
    >
      {words}
    </Button>
  ));
  const error = news.errors.pods || news.errors.nodes;
  return (
    <Card title={t("Nodes")} tools={<div class="switch">{tools}</div>}>
      {error && <p class="notice plain">{error}</p>}
      <div
        class="heat"
        ref={ref}
        role="application"
        tabIndex={0}
        aria-label={t("Map of nodes: arrow keys choose one, Enter opens it")}
        onKeyDown={onKey}
      >
        <canvas
          ref={canvas}
          onMouseMove={(event) => choose(indexOf(event))}
          onMouseLeave={() => choose(-1)}
          onClick={(event) => open(indexOf(event))}
        />
        {box && (
          <i style={{ width: `${box.width}px`, height: `${box.height}px`, translate: `${box.left}px ${box.top}px` }} />
        )}
      </div>
      <span class="unseen" aria-live="polite">{spoken}</span>
      <small class="legend">
        {describe(nodes[chosen]) || (
          <>
            0<span>
              {Array.from({ length: shades }, (_, i) => <i key={i} style={{ background: `var(--heat-${i})` }} />)}
            </span>
            <span class="grows">{measure === "pods" ? count(maxPodCount) : "100%"}</span>
            <i class="warn" />
            {t("Cordoned")}
            <i class="bad" />
            {t("Not ready")}
          </>
        )}
      </small>
    </Card>
  );
}

function describe(cell: HeatMapCell | undefined): string {
  if (cell === undefined) return "";
  const share = (what: Measure) => percent(cell.requested[what], cell.allocatable[what]);
  return [cell.name, problemLabelOf(cell), podsOf(cell), `CPU ${share("cpu")}`, `${t("Memory")} ${share("memory")}`]
    .filter(Boolean).join(" · ");
}
