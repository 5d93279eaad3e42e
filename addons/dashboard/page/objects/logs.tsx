import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { getPath } from "../../../../api/json_value.ts";
import { appendToLogTail, stripAnsi } from "../../core/log_tail.ts";
import { logCharsMax, logLinesMax } from "../../limits.ts";
import { listen, messageOf, withQuery } from "../data/api.ts";
import { useTask } from "../data/hooks.ts";
import { corePath } from "../data/kinds.ts";
import { Badge, Button, Choice, Filter, Problem } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import type { ObjectViewProps } from "./actions.tsx";
import { matching } from "./list.tsx";
import { containersOf, defaultContainer } from "./summary.tsx";

const drawMs = 150;

export function Logs({ object: pod }: ObjectViewProps) {
  const [query, setQuery] = useState({ container: defaultContainer(pod), previous: false, timestamps: false });
  const [log, setLog] = useState("");
  /** This is null while streaming, "" after a normal end, and otherwise an error message. */
  const [end, setEnd] = useState<string | null>(null);
  const [filter, setFilter] = useState("");
  const pane = useRef<HTMLPreElement>(null);
  const isAtEnd = useRef(true);
  const containers = containersOf(pod);
  const status = containers.find(({ name }) => name === query.container)?.status;
  const instance = `${getPath(status, "containerID")} ${getPath(status, "state", "running", "startedAt")}`;

  useTask(async (signal) => {
    const decoder = new TextDecoder();
    let kept = "";
    let fresh = "";
    function draw(): void {
      kept = appendToLogTail(kept, fresh);
      fresh = "";
      if (!signal.aborted) setLog(kept);
    }
    draw();
    setEnd(null);
    const error = await listen("stream", {
      path: withQuery(`${corePath("pods", pod.metadata)}/log`, {
        ...query,
        follow: !query.previous,
        tailLines: logLinesMax,
      }),
      signal,
      onBytes(bytes) {
        if (fresh === "") setTimeout(draw, drawMs);
        fresh += decoder.decode(bytes, { stream: true });
        // Bound the buffer, because browsers throttle the timers of hidden tabs.
        if (fresh.length > 2 * logCharsMax) fresh = fresh.slice(-logCharsMax);
      },
    }).then(() => "", messageOf);
    if (!signal.aborted) setEnd(error);
  }, [query, instance]);
  useLayoutEffect(() => {
    if (isAtEnd.current) pane.current?.scrollTo(0, pane.current.scrollHeight);
  }, [log, filter]);

  const toggle = (name: "previous" | "timestamps", words: string) => (
    <Button
      pressed={query[name]}
      onClick={() => setQuery({ ...query, [name]: !query[name] })}
    >
      {words}
    </Button>
  );
  return (
    <div class="card">
      <header>
        <Choice
          label={t("Container")}
          value={query.container}
          options={containers.map(({ name }) => name)}
          onChange={(container) => setQuery({ ...query, container })}
        />
        <Filter label={t("Filter")} onChange={setFilter} />
        {toggle("timestamps", t("Timestamps"))}
        {toggle("previous", t("Previous run"))}
        <span class="grows" />
        {end === null
          ? <Badge tone="good">{t("Live")}</Badge>
          : <Button onClick={() => setQuery({ ...query })}>{t("Reload")}</Button>}
      </header>
      <Problem text={end ?? ""} />
      <pre
        class="console"
        role="log"
        aria-live="off"
        aria-label={t("Logs")}
        tabIndex={0}
        ref={pane}
        onScroll={({ currentTarget: it }) => isAtEnd.current = it.scrollHeight - it.scrollTop - it.clientHeight < 20}
      >{matching(stripAnsi(log).split("\n"), filter, String).join("\n")}</pre>
    </div>
  );
}
