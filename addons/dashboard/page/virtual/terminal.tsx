import { useLayoutEffect, useRef } from "preact/hooks";
import { scriptLimits, type TerminalEntry } from "../../demo_types.ts";
import { Button } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import type { Simulator } from "./simulator.ts";

/** Shows the commands of the run with their output, and takes the next one. */
export function Terminal({ entries, simulator }: { entries: readonly TerminalEntry[]; simulator: Simulator }) {
  const screen = useRef<HTMLPreElement>(null);
  const input = useRef<HTMLInputElement>(null);
  /** How many commands the arrow keys have gone back. */
  const recalled = useRef(0);
  const isRunning = entries.some(({ exitCode }) => exitCode === null);
  const interrupt = () => simulator.send({ kind: "act", action: { kind: "interrupt" } });
  useLayoutEffect(() => screen.current?.scrollTo(0, screen.current.scrollHeight), [
    entries.map(({ id, output }) => `${id} ${output.length}`).join(),
  ]);
  useLayoutEffect(() => input.current?.focus({ preventScroll: true }), []);

  function onKeyDown(
    { key, ctrlKey, isComposing, currentTarget: field }: KeyboardEvent & { currentTarget: HTMLInputElement },
  ) {
    if (key === "Enter" && !isComposing && field.value.trim() !== "") {
      simulator.run(field.value.replace(/^\s*\$ /, ""));
      field.value = "";
      recalled.current = 0;
    } else if (key === "ArrowUp" || key === "ArrowDown") {
      recalled.current = Math.max(0, Math.min(entries.length, recalled.current + (key === "ArrowUp" ? 1 : -1)));
      field.value = entries[entries.length - recalled.current]?.line ?? "";
    } else if (key === "c" && ctrlKey && isRunning && field.selectionStart === field.selectionEnd) interrupt();
  }
  return (
    <section class="card commands" aria-label={t("Terminal")}>
      <pre ref={screen} tabIndex={0} role="log">
{entries.length === 0 && t("Type help to see the commands.")}
{entries.map(({ id, line, output, exitCode }) => (
<span key={id} class={exitCode || /\bhelp\b/.test(line) ? "prose" : ""}><b>{`$ ${line}\n`}</b>{output}{exitCode === null && "…\n"}</span>
))}
      </pre>
      <div class="row">
        <input
          ref={input}
          class="grows"
          aria-label={t("Command")}
          placeholder="kubectl get pods"
          maxLength={scriptLimits.lineLength}
          autocapitalize="off"
          autocomplete="off"
          spellcheck={false}
          onKeyDown={onKeyDown}
        />
        {isRunning && <Button onClick={interrupt}>{t("Interrupt")}</Button>}
      </div>
    </section>
  );
}
