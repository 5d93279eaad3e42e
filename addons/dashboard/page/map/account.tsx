import type { ComponentChildren } from "preact";
import { type AccountLine, actors, type Statement, templates } from "../../core/account.ts";
import { chineseFault } from "../ui/chinese_demo.ts";
import { language, t } from "../ui/words.ts";

export function clockText(seconds: number): string {
  return `${Math.floor(seconds / 60)}:${String(Math.floor(seconds % 60)).padStart(2, "0")}`;
}

export function statementText({ sentence, values }: Statement): string {
  if (sentence === "fault" && language !== "en") return t(templates.fault, chineseFault(`${values[0]}`));
  return t(templates[sentence], ...values);
}

/** Groups the sentences of a summary, which are read from the first although the account has the newest on top. */
function entriesOf(lines: readonly AccountLine[]): [AccountLine, ...AccountLine[]][] {
  const entries: [AccountLine, ...AccountLine[]][] = [];
  for (const line of lines) {
    const last = entries.at(-1);
    if (line.isSummary && last?.[0].isSummary && last[0].atSeconds === line.atSeconds) last.push(line);
    else entries.push([line]);
  }
  return entries.reverse();
}

export function Account({ lines, status }: { lines: readonly AccountLine[]; status?: ComponentChildren }) {
  return (
    <section class="card account" aria-label={t("What is happening")}>
      {status}
      <h2>{t("What is happening")}</h2>
      {lines.length === 0 && <p class="empty">{t("Nothing yet")}</p>}
      <ol tabIndex={0}>
        {entriesOf(lines).map((entry) => {
          const [{ id, atSeconds, tone, sentence, actor, isSummary }] = entry;
          return (
            <li key={id} class={isSummary ? "plain summary" : `${tone} ${sentence}`}>
              <time>{clockText(atSeconds)}</time>
              <span>
                {entry.map(statementText).join(" ")} {actor && <small>{t(actors[actor])}</small>}
              </span>
            </li>
          );
        })}
      </ol>
    </section>
  );
}
