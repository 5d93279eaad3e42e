import type { CoreV1Event } from "../../../../api/gen/types.ts";
import { events } from "../../../../api/resources.ts";
import { formatAge } from "../../../../api/table/duration.ts";
import { kubectlError } from "./errors.ts";
import { allNamespacesFlag, referencesOf } from "./selection.ts";
import type { KubectlCommand } from "./session.ts";
import { cellText, columnsText } from "./table.ts";

/** Returns a text such as `5s` or `5s (x3 over 1m)`. */
export function eventAge(
  { eventTime, firstTimestamp, lastTimestamp, count = 0, series }: CoreV1Event,
  now: number,
): string {
  const first = formatAge(eventTime ?? firstTimestamp, now);
  if (!series && count <= 1) return first;
  return `${formatAge(series?.lastObservedTime ?? lastTimestamp, now)} (x${series?.count ?? count} over ${first})`;
}

/** Times have whole seconds, so the order of writing decides among equal ones. A scheduler may write after a kubelet. */
export function inOrder(all: readonly CoreV1Event[]): CoreV1Event[] {
  const secondOf = ({ series, lastTimestamp, eventTime }: CoreV1Event) =>
    Math.floor(Date.parse(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? "") / 1_000);
  return all.toSorted((a, b) =>
    secondOf(a) - secondOf(b) || Number(b.reason === "Scheduled") - Number(a.reason === "Scheduled") ||
    Number(a.metadata?.resourceVersion) - Number(b.metadata?.resourceVersion)
  );
}

export const eventsCommand: KubectlCommand = {
  summary: "list what has happened, in order",
  examples: ["events", "events --for deployment/web", "events --types=Warning"],
  flags: { ...allNamespacesFlag, for: { value: "<kind>/<name>" }, types: { value: "Normal,Warning" }, noHeaders: {} },
  hasOperands: false,
  async run(session) {
    const { given } = session;
    const [about] = given.text("for") ? await referencesOf(session, given.all("for").slice(-1)) : [];
    if (about && about.name === undefined) throw kubectlError("--for must be in resource/name form");
    const types = given.list("types").map((each) => each.toLowerCase());
    if (types.some((each) => each !== "normal" && each !== "warning")) {
      throw kubectlError("valid --types are Normal or Warning");
    }
    const isAll = given.isSet("allNamespaces");
    const { items } = await session.client.list<CoreV1Event>(events, {
      ...!isAll && { namespace: session.namespace },
      ...about && { fieldSelector: `involvedObject.kind=${about.info.kind},involvedObject.name=${about.name}` },
    });
    const rows = inOrder(items).filter(({ type = "" }) => types.length === 0 || types.includes(type.toLowerCase())).map(
      (each) => {
        const { metadata, type, reason, involvedObject: { kind, name }, message } = each;
        return [metadata?.namespace, eventAge(each, session.now), type, reason, `${kind}/${name}`, message?.trim()].map(
          cellText,
        );
      },
    );
    if (rows.length === 0) {
      return session.printError(`No events found${isAll ? "" : ` in ${session.namespace} namespace`}.`);
    }
    if (!given.isSet("noHeaders")) rows.unshift(["NAMESPACE", "LAST SEEN", "TYPE", "REASON", "OBJECT", "MESSAGE"]);
    session.print(columnsText(rows.map((row) => row.slice(isAll ? 0 : 1))));
  },
};
