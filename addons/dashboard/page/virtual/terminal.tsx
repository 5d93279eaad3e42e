import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { type PlayerView, scriptLimits, type TerminalEntry } from "../../demo_types.ts";
import { isUnfinished } from "../../typed_lines.ts";
import { chineseHelp, chineseRefusal } from "../ui/chinese_demo.ts";
import { Button, Problem } from "../ui/parts.tsx";
import { language, t } from "../ui/words.ts";
import type { Simulator } from "./simulator.ts";

const maxRows = 6;

interface TerminalProps {
  readonly player: PlayerView;
  readonly simulator: Simulator;
}

/** Shows the commands of the run with their output, and takes the next one. */
export function Terminal({ player: { terminal, prompt }, simulator }: TerminalProps) {
  const screen = useRef<HTMLPreElement>(null);
  const input = useRef<HTMLTextAreaElement>(null);
  /** How many commands the arrow keys have gone back. */
  const recalled = useRef(0);
  /** The line that was being typed before they did. */
  const unsent = useRef("");
  const [text, setText] = useState("");
  const entries = terminal.slice(terminal.findLastIndex(({ line }) => line.trim() === "clear") + 1);
  const isRunning = terminal.some(({ exitCode }) => exitCode === null);
  const interrupt = () => simulator.send({ kind: "act", action: { kind: "interrupt" } });
  useLayoutEffect(() => void screen.current?.scrollTo(0, screen.current.scrollHeight), [
    entries.map(({ id, output, exitCode }) => `${id} ${output.length} ${exitCode}`).join(),
  ]);
  useLayoutEffect(() => {
    // A phone's keyboard would cover the picture.
    if (!matchMedia("(pointer: coarse)").matches) input.current?.focus({ preventScroll: true });
  }, []);

  function onKeyDown(event: KeyboardEvent & { currentTarget: HTMLTextAreaElement }): void {
    const { key, ctrlKey, shiftKey, isComposing, currentTarget: field } = event;
    const recalledLine = () => terminal[terminal.length - recalled.current]?.line ?? unsent.current;
    if (isComposing) return;
    if (key === "Enter" && !shiftKey && !isUnfinished(field.value)) {
      event.preventDefault();
      if (field.value.length > scriptLimits.lineLength || field.value.trim() === "") return;
      const line = (/^\s*\$ /.test(field.value) ? field.value.replace(/^ *\$ /gm, "") : field.value).trimEnd();
      simulator.type(line);
      setText(field.value = "");
      recalled.current = 0;
    } else if (/^Arrow(Up|Down)$/.test(key) && (!field.value.includes("\n") || field.value === recalledLine())) {
      event.preventDefault();
      if (recalled.current === 0) unsent.current = field.value;
      recalled.current = Math.max(0, Math.min(terminal.length, recalled.current + (key === "ArrowUp" ? 1 : -1)));
      setText(field.value = recalledLine());
    } else if (key === "Tab" && !shiftKey) {
      // The rest of the line would otherwise reach the page's shortcuts. Shift+Tab still leaves the field.
      event.preventDefault();
    } else if (key === "c" && ctrlKey && isRunning && field.selectionStart === field.selectionEnd) {
      interrupt();
    }
  }
  return (
    <section class="card commands" aria-label={t("Terminal")}>
      <pre ref={screen} tabIndex={0} role="log">
{entries.length === 0 && t("Type help to see the commands.")}
{entries.map((each) => <Entry key={each.id} of={each} />)}
      </pre>
      {text.length > scriptLimits.lineLength && (
        <Problem text={t("A command may have {0} characters.", scriptLimits.lineLength)} />
      )}
      <div class="row">
        <code>{prompt}</code>
        <textarea
          ref={input}
          rows={text.split("\n", maxRows).length}
          wrap="off"
          aria-label={t("Command")}
          placeholder={prompt === "$" ? "kubectl get pods" : ""}
          autocapitalize="off"
          autocomplete="off"
          spellcheck={false}
          onInput={(event) => setText(event.currentTarget.value)}
          onKeyDown={onKeyDown}
        />
        {isRunning && <Button onClick={interrupt}>{t("Interrupt")}</Button>}
      </div>
    </section>
  );
}

/** The output of programs stays English, as it is on a real cluster. */
function Entry({ of: { prompt = "$", line, output, exitCode } }: { of: TerminalEntry }) {
  const isRefusal = /not modelled|not available in this console/.test(output);
  const translation = language === "en" ? "" : line.trim() === "help" ? chineseHelp : isRefusal ? chineseRefusal : "";
  return (
    <span class={exitCode || /\bhelp\b/.test(line) ? "prose" : ""}>
      <b class="prose">{`${prompt} ${line}\n`}</b>
      {output === "" || output.endsWith("\n") ? output : `${output}\n`}
      {translation && <span class="prose">{`${translation}\n`}</span>}
      {exitCode === null && "…\n"}
    </span>
  );
}
