/**
 * Runs `kubectl apply`. An object that the demo itself has applied is applied on the server, under the same manager, so
 * that the student and the demo's steps can remove each other's fields. All others get kubectl's three-way patch.
 */
import { asRecord, equalJson } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { nullIfNotFound } from "../../../../client/errors.ts";
import { applyManager } from "../../../../cluster/operations/lifecycle/apply_objects.ts";
import { defaultContainerTimes } from "../../../engine/limits.ts";
import { timedFor } from "../../../engine/setup/manifests.ts";
import { kubectlError } from "./errors.ts";
import { filenameFlag, readManifests, requireFiles } from "./files.ts";
import { lastApplied, withLastApplied } from "./last_applied.ts";
import { listOf } from "./output/printer.ts";
import { reclaimFields } from "./ownership.ts";
import { recordCommand, recordFlag } from "./record.ts";
import { type Found, targetOf } from "./selection.ts";
import type { KubectlCommand, KubectlSession } from "./session.ts";
import { patchTypeOf, threeWayPatch } from "./three_way_patch.ts";
import { writeFlags, Writer } from "./writer.ts";

type Result = readonly [found: Found, outcome: string];

const clientSide = { isStrict: true, manager: "kubectl-client-side-apply" };

export const apply: KubectlCommand = {
  summary: "create or update the objects of a file",
  examples: ["apply -f app.yaml"],
  flags: { ...filenameFlag, ...writeFlags, ...recordFlag },
  async run(session) {
    const { subject, containers = defaultContainerTimes } = session.context;
    const writer = new Writer(session);
    requireFiles(session);
    const applied: Found[] = [];
    for (const { info, object, file } of await readManifests(session)) {
      const { name, namespace } = targetOf(object);
      recordCommand(session, object);
      const wanted = { info, object: timedFor(subject, object, containers) };
      const current = await session.client.get(info, name, namespace).catch(nullIfNotFound);
      const update = current?.metadata?.managedFields?.some(({ manager }) => manager === applyManager)
        ? applyOnServer
        : applyPatch;
      await session.attempt(async () => {
        const [found, outcome] = current === null
          ? await createApplied(writer, wanted)
          : await update(session, writer, wanted, current);
        if (writer.printer === null) writer.report(found, outcome);
        else applied.push(found);
      }, `error when ${current === null ? "creating" : "applying patch from"} "${file}": `);
    }
    if (applied.length > 1) writer.printer?.(listOf(applied.map(({ object }) => object), {}));
    else if (applied[0]) writer.report(applied[0], "");
  },
};

async function createApplied(writer: Writer, { info, object }: Found): Promise<Result> {
  const annotated = withLastApplied(object);
  delete annotated.metadata?.resourceVersion;
  return [await writer.create({ info, object: annotated }, clientSide), "created"];
}

async function applyPatch(
  session: KubectlSession,
  writer: Writer,
  { info, object }: Found,
  current: KubeObject,
): Promise<Result> {
  const found = { info, object: current };
  if (writer.dryRun === "client") return [found, "configured"];
  const saved = current.metadata?.annotations?.[lastApplied];
  if (saved === undefined) {
    session.warn(
      `resource ${info.resource}/${current.metadata?.name} is missing the ${lastApplied} annotation which is required by ` +
        "kubectl apply. kubectl apply should only be used on resources created declaratively by either kubectl create " +
        "--save-config or kubectl apply. The missing annotation will be patched automatically.",
    );
  }
  const patch = threeWayPatch(
    { original: parseSaved(saved), current, wanted: asRecord(withLastApplied(object)) },
    info.type,
  );
  if (Object.keys(patch).length === 0) return [found, "unchanged"];
  return [await writer.patch(found, patchTypeOf(info), patch, clientSide), "configured"];
}

function parseSaved(text: string | undefined): unknown {
  try {
    return JSON.parse(text || "{}");
  } catch {
    throw kubectlError(`the annotation ${lastApplied} is not valid JSON`);
  }
}

async function applyOnServer(
  session: KubectlSession,
  writer: Writer,
  { info, object }: Found,
  current: KubeObject,
): Promise<Result> {
  const found = { info, object: current };
  // A file that `get -o yaml` wrote has a version. Reclaiming changes the object's, which must not count as a conflict.
  const { resourceVersion, ...metadata } = object.metadata ?? {};
  const body = resourceVersion === current.metadata?.resourceVersion ? { ...object, metadata } : object;
  if (writer.dryRun === "none") await reclaimFields(session, found);
  const after = await writer.patch(found, "apply", body, { isStrict: true, manager: applyManager });
  return [
    after,
    writer.dryRun !== "client" && equalJson(intentOf(current), intentOf(after.object)) ? "unchanged" : "configured",
  ];
}

/** Returns the object without the fields that change by themselves. */
export function intentOf(object: KubeObject & { status?: unknown }): object {
  const { status: _status, metadata, ...rest } = object;
  const { resourceVersion: _version, managedFields: _managers, ...kept } = metadata ?? {};
  return { ...rest, metadata: kept };
}
