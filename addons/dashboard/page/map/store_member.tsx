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

/** Shows whether a zone's part of the control plane works, without the terms of Raft. */
export function ControlPlaneShare({ member: { name, state, isCutOff } }: { member: MemberView }) {
  const problem = state === "down" || state === "paused" ? states[state][1] : isCutOff ? t("Cut off") : undefined;
  return (
    <p class="share" role="group" aria-label={name}>
      {t("Control plane")} <Badge tone={problem ? "bad" : "good"}>{problem ?? t("running")}</Badge>
    </p>
  );
}

export function RaftMembers({ members }: { members: readonly MemberView[] }) {
  const lastIndexOfAll = Math.max(0, ...members.map(({ lastIndex }) => lastIndex));
  const { length } = members.filter(({ state, isCutOff }) => state !== "down" && state !== "paused" && !isCutOff);
  const hasMajority = 2 * length > members.length;
  return (
    <div class="card raft">
      <header>
        <h2>{t("etcd, the cluster's store")}</h2>
        <Badge tone={hasMajority ? "good" : "bad"}>
          {t(
            hasMajority ? "{0} of {1} members: a majority" : "{0} of {1} members: no majority",
            length,
            members.length,
          )}
        </Badge>
      </header>
      <div>{members.map((each) => <StoreMember key={each.name} member={each} lastIndexOfAll={lastIndexOfAll} />)}</div>
    </div>
  );
}

/** Shows a member of the store with its term, its vote and the end of its log. */
function StoreMember({ member, lastIndexOfAll }: { member: MemberView; lastIndexOfAll: number }) {
  const { name, state, isCutOff, term, vote, lastIndex, commit } = member;
  const [tone, words] = states[state];
  const entries = Array.from({ length: drawnEntries }, (_, i) => lastIndexOfAll - drawnEntries + 1 + i);
  return (
    <div class={`member ${tone}`} role="group" aria-label={name}>
      <p>
        <b>{name}</b>
        <Badge tone={tone}>{words}</Badge>
        {isCutOff && state !== "down" && <Badge tone="bad">{t("Cut off")}</Badge>}
      </p>
      <p>
        <b>{t("term {0}", term)}</b> {vote ? t("voted for {0}", vote) : t("no vote")}
      </p>
      <span class="log" aria-hidden="true">
        {entries.map((index) => (
          <i key={index} class={index <= commit ? "committed" : index <= lastIndex ? "appended" : ""} />
        ))}
      </span>
      <small>{t("log {0}, committed {1}", lastIndex, commit)}</small>
    </div>
  );
}
