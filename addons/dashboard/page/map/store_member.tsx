import type { MemberView } from "../../demo_types.ts";
import { Badge } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";

/** The log is drawn as this many of the latest entries that any member has. */
const drawnEntries = 12;

const states = {
  leader: ["good", `★ ${t("leader")}`],
  follower: ["plain", t("follower")],
  "no leader": ["warn", t("knows no leader")],
  down: ["bad", t("down")],
  paused: ["bad", t("paused")],
} as const;

/** Shows a member of the store with its term, its vote and the end of its log. */
export function StoreMember({ member, lastIndexOfAll }: { member: MemberView; lastIndexOfAll: number }) {
  const { name, state, isCutOff, term, vote, lastIndex, commit } = member;
  const [tone, words] = states[state];
  const entries = Array.from({ length: drawnEntries }, (_, i) => lastIndexOfAll - drawnEntries + 1 + i);
  return (
    <div class={`member ${tone}`} role="group" aria-label={name}>
      <small>{t("Control plane")}</small>
      <p>
        <b>{name}</b>
        <Badge tone={tone}>{words}</Badge>
        {isCutOff && state !== "down" && <Badge tone="bad">{t("Cut off")}</Badge>}
        <span class="log" role="img" aria-label={t("log {0}, committed {1}", lastIndex, commit)}>
          {entries.map((index) => (
            <i key={index} class={index <= commit ? "committed" : index <= lastIndex ? "appended" : ""} />
          ))}
        </span>
      </p>
      <p>
        {t("term {0}", term)} · {vote ? t("voted for {0}", vote) : t("no vote")} · {t("log {0}", lastIndex)}
      </p>
    </div>
  );
}
