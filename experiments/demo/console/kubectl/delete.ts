import { pathOf } from "../../../../api/resources.ts";
import { omitUndefined } from "../../../../base/objects.ts";
import { nullIfNotFound } from "../../../../client/errors.ts";
import { needsInstalledVersion } from "../types.ts";
import { kindText } from "./discovery.ts";
import { kubectlError } from "./errors.ts";
import {
  allNamespacesFlag,
  type Found,
  nameText,
  referencesOf,
  selectionFlags,
  selectObjects,
  targetOf,
} from "./selection.ts";
import type { KubectlCommand, KubectlSession } from "./session.ts";
import { dryRunFlag, Writer } from "./writer.ts";

const forceWarning = "Immediate deletion does not wait for confirmation that the running resource has been " +
  "terminated. The resource may continue to run on the cluster indefinitely.";

const policies = new Map([["background", "Background"], ["foreground", "Foreground"], ["orphan", "Orphan"]]);

export const deleteCommand: KubectlCommand = {
  summary: "delete objects, and wait until they are gone",
  examples: ["delete pod -l app=web", "delete deployment web", "delete -f app.yaml"],
  flags: {
    ...selectionFlags,
    ...allNamespacesFlag,
    ...dryRunFlag,
    fieldSelector: { value: "<selector>" },
    output: { short: "-o", value: "name" },
    cascade: { value: "=background|foreground|orphan", implied: "background" },
    ignoreNotFound: {},
    force: {},
    now: {},
    gracePeriod: { value: "<seconds>" },
    wait: {},
    timeout: { value: "<duration>" },
  },
  async run(session) {
    const { given } = session;
    const writer = new Writer(session);
    if (writer.printer !== null) {
      throw kubectlError(`unexpected -o output mode: ${given.text("output")}. We only support '-o name'`);
    }
    const selector = given.text("selector") ? "--selector" : given.text("fieldSelector") && "--field-selector";
    if (selector && given.isSet("all")) throw kubectlError(`cannot set --all and ${selector} at the same time`);
    const gracePeriodSeconds = gracePeriodOf(session);
    const ignoresMissing = given.isSet("ignoreNotFound");
    // A dry run on the client does not check that named objects exist.
    const named = writer.dryRun === "client" ? await referencesOf(session, given.operands) : [];
    const chosen = named[0]?.name !== undefined
      ? named.map(({ info, name = "" }) => ({ info, object: { metadata: { name } } }))
      : await selectObjects(session, given.operands, { ignoresMissing, action: "deleting" });
    if (chosen.length + session.failures.length === 0 && !ignoresMissing) return session.print("No resources found");
    if (gracePeriodSeconds === 0) session.warn(forceWarning);
    await deleteObjects(session, writer, chosen, gracePeriodSeconds);
  },
};

/** Deletes the objects, and waits until they are gone. */
export async function deleteObjects(
  session: KubectlSession,
  { dryRun, suffix }: Writer,
  chosen: readonly Found[],
  gracePeriodSeconds?: number,
): Promise<void> {
  const { given, timeoutMs } = session;
  const propagationPolicy = policies.get(given.text("cascade") ?? "background");
  if (propagationPolicy === undefined) throw needsInstalledVersion(`The flag --cascade=${given.text("cascade")}`);
  const body = omitUndefined({
    propagationPolicy,
    gracePeriodSeconds,
    dryRun: dryRun === "server" ? ["All"] : undefined,
  });
  const outcome = `${gracePeriodSeconds === 0 ? "force " : ""}deleted${suffix}`;
  const deleted: Found[] = [];
  for (const each of chosen) {
    const { name, namespace } = targetOf(each.object);
    await session.attempt(async () => {
      // The garbage collector may have followed the deletion of an owner that was chosen too.
      if (dryRun !== "client") {
        await session.request("DELETE", pathOf(each.info, namespace, name), { body }).catch(nullIfNotFound);
      }
      if (!given.isSet("quiet")) {
        session.print(given.text("output") === "name" ? nameText(each) : `${kindText(each.info)} "${name}" ${outcome}`);
      }
      deleted.push(each);
    });
  }
  if (given.text("wait") === "false" || dryRun !== "none") return;
  await session.until(timeoutMs, async () => {
    while (deleted[0] !== undefined && await session.isGone(deleted[0].info, deleted[0].object)) deleted.shift();
    return deleted.length === 0;
  });
  for (const { info, object } of deleted) {
    if (await session.isGone(info, object)) continue;
    session.failures.push(`error: timed out waiting for the condition on ${info.resource}/${object.metadata?.name}`);
  }
}

/** As in kubectl, only `--force` deletes at once, and a period of zero without it means one second. */
function gracePeriodOf(session: KubectlSession): number | undefined {
  const given = session.integer("gracePeriod") ?? -1;
  if (session.given.isSet("now") && given !== -1) {
    throw kubectlError("--now and --grace-period cannot be specified together");
  }
  const seconds = session.given.isSet("now") ? 1 : given;
  if (!session.given.isSet("force")) return seconds < 0 ? undefined : Math.max(1, seconds);
  if (seconds > 0) throw kubectlError("--force and --grace-period greater than 0 cannot be specified together");
  return 0;
}
