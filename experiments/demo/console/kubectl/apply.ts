/**
 * Runs `kubectl apply`. It applies on the server, as the manager of an experiment's `apply` step, so that it also
 * removes fields from the objects that the demo itself has applied.
 */
import { equalJson } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { pathOf } from "../../../../api/resources.ts";
import { nullIfNotFound } from "../../../../client/errors.ts";
import { applyManager } from "../../../../cluster/operations/lifecycle/apply_objects.ts";
import { hasSimulatedPods, withTimes } from "../../../engine/driver/manifests.ts";
import { defaultContainerTimes } from "../../../engine/limits.ts";
import { discover } from "./discovery.ts";
import { kubectlError } from "./errors.ts";
import { reclaimFields } from "./ownership.ts";
import { filenameFlag, type Found, locate, nameText, readFiles, targetOf } from "./selection.ts";
import type { KubectlCommand, Session } from "./session.ts";

export const apply: KubectlCommand = {
  summary: "create or update the objects of a file",
  examples: ["apply -f app.yaml"],
  flags: filenameFlag,
  async run(session) {
    const { given } = session;
    if (given.all("filename").length === 0) throw kubectlError("must specify one of -f and -k");
    if (given.operands.length > 0) throw session.usageError(`Unexpected args: [${given.operands.join(" ")}]`);
    const objects = readFiles(session);
    if (objects.length === 0) throw kubectlError("no objects passed to apply");
    const served = await discover(session);
    for (const each of objects) {
      await session.attempt(() => applyOne(session, locate(session, served, each), each.file));
    }
  },
};

async function applyOne(session: Session, found: Found, file: string): Promise<void> {
  const { subject, containers = defaultContainerTimes } = session.context;
  const { info } = found;
  const { name, namespace } = targetOf(found.object);
  const body = hasSimulatedPods(subject) ? withTimes(found.object, containers) : found.object;
  const before = await session.client.get(info, name, namespace).catch(nullIfNotFound);
  await session.attempt(async () => {
    // A dry run fails with the words that kubectl's own request gets, for example for an unknown field.
    if (before === null) {
      await session.request("POST", `${pathOf(info, namespace)}?dryRun=All&fieldValidation=Strict`, { body });
    } else await reclaimFields(session, { info, object: before });
    const path = `${pathOf(info, namespace, name)}?fieldManager=${applyManager}&force=true&fieldValidation=Strict`;
    const after = await session.request<KubeObject>("PATCH", path, {
      contentType: "application/apply-patch+yaml",
      body,
    });
    const outcome = before === null
      ? "created"
      : equalJson(intentOf(before), intentOf(after))
      ? "unchanged"
      : "configured";
    session.print(`${nameText(found)} ${outcome}`);
  }, `error when ${before === null ? "creating" : "applying patch from"} "${file}": `);
}

/** Returns the object without the fields that change by themselves. */
function intentOf(object: KubeObject & { status?: unknown }): object {
  const { status: _status, metadata, ...rest } = object;
  const { resourceVersion: _version, managedFields: _managers, ...kept } = metadata ?? {};
  return { ...rest, metadata: kept };
}
