import { omitUndefined } from "../../../../base/objects.ts";
import { isNotFound } from "../../../../client/errors.ts";
import { discover, kindText } from "./discovery.ts";
import { kubectlError } from "./errors.ts";
import { filenameFlag, type Found, locate, readFiles, selectObjects, selectorFlag, targetOf } from "./selection.ts";
import type { KubectlCommand, Session } from "./session.ts";

const forceWarning = "Warning: Immediate deletion does not wait for confirmation that the running resource has been " +
  "terminated. The resource may continue to run on the cluster indefinitely.";

export const deleteCommand: KubectlCommand = {
  summary: "delete objects, and wait until they are gone",
  examples: ["delete pod -l app=web", "delete deployment web", "delete -f app.yaml"],
  flags: {
    ...filenameFlag,
    ...selectorFlag,
    all: {},
    force: {},
    gracePeriod: { value: "<seconds>" },
    wait: {},
    timeout: { value: "<duration>" },
  },
  async run(session) {
    const { given, client, timeoutMs } = session;
    const gracePeriodSeconds = gracePeriodOf(session);
    const chosen = await choose(session);
    if (chosen.length === 0 && session.failures.length === 0) return session.print("No resources found");
    const isImmediate = gracePeriodSeconds === 0;
    if (isImmediate && chosen.length > 0) session.print(forceWarning);
    let deleted: Found[] = [];
    for (const each of chosen) {
      const { name, namespace } = targetOf(each.object);
      const options = { propagationPolicy: "Background", ...omitUndefined({ gracePeriodSeconds }) } as const;
      await session.attempt(async () => {
        // The garbage collector may have followed the deletion of an owner that was chosen too.
        await client.delete(each.info, name, namespace, options).catch((error) => {
          if (!isNotFound(error)) throw error;
        });
        session.print(`${kindText(each.info)} "${name}" ${isImmediate ? "force deleted" : "deleted"}`);
        deleted.push(each);
      });
    }
    if (given.text("wait") === "false") return;
    await session.until(timeoutMs, async () => {
      while (deleted[0] !== undefined && await session.isGone(deleted[0].info, deleted[0].object)) {
        deleted = deleted.slice(1);
      }
      return deleted.length === 0;
    });
    for (const { info, object } of deleted) {
      if (await session.isGone(info, object)) continue;
      session.failures.push(`error: timed out waiting for the condition on ${info.resource}/${object.metadata?.name}`);
    }
  },
};

/** As in kubectl, only `--force` deletes at once, and a period of zero without it means one second. */
function gracePeriodOf(session: Session): number | undefined {
  const seconds = session.integer("gracePeriod") ?? -1;
  if (!session.given.isSet("force")) return seconds < 0 ? undefined : Math.max(1, seconds);
  if (seconds > 0) throw kubectlError("--force and --grace-period greater than 0 cannot be specified together");
  return 0;
}

async function choose(session: Session): Promise<Found[]> {
  const { given, client } = session;
  if (given.all("filename").length === 0) {
    if (given.operands.length > 0) return await selectObjects(session, given.operands);
    throw kubectlError("You must provide one or more resources by argument or filename.");
  }
  if (given.operands.length > 0 || given.text("selector") !== undefined || given.isSet("all")) {
    throw kubectlError(
      "when paths, URLs, or stdin is provided as input, you may not specify resource arguments as well",
    );
  }
  const objects = readFiles(session);
  const served = await discover(session);
  const found: Found[] = [];
  for (const each of objects) {
    await session.attempt(async () => {
      const { info, object } = locate(session, served, each);
      const { name, namespace } = targetOf(object);
      found.push({ info, object: await client.get(info, name, namespace) });
    }, `error when deleting "${each.file}": `);
  }
  return found;
}
