/** The commands that send the objects of files as they are. */
import { nullIfNotFound } from "../../../../../client/errors.ts";
import { deleteObjects } from "../delete.ts";
import { kubectlError } from "../errors.ts";
import { filenameFlag, readManifests, requireFiles } from "../files.ts";
import { lastApplied, withLastApplied } from "../last_applied.ts";
import { recordCommand, recordFlag } from "../record.ts";
import { targetOf } from "../selection.ts";
import type { KubectlCommand } from "../session.ts";
import { writeFlags, Writer } from "../writer.ts";

export const create: KubectlCommand = {
  summary: "create the objects of a file",
  examples: ["create -f app.yaml"],
  flags: { ...filenameFlag, ...writeFlags, ...recordFlag, saveConfig: {} },
  async run(session) {
    const writer = new Writer(session);
    requireFiles(session);
    for (const { info, object, file } of await readManifests(session)) {
      recordCommand(session, object);
      const saves = session.given.isSet("saveConfig") || object.metadata?.annotations?.[lastApplied] !== undefined;
      const { resourceVersion: _stale, ...metadata } = object.metadata ?? {};
      const fresh = { ...object, metadata };
      await session.attempt(async () => {
        writer.report(await writer.create({ info, object: saves ? withLastApplied(fresh) : fresh }), "created");
      }, `error when creating "${file}": `);
    }
  },
};

export const replace: KubectlCommand = {
  summary: "overwrite objects, or with --force delete and create them",
  examples: ["replace -f app.yaml", "replace --force -f app.yaml"],
  flags: { ...filenameFlag, ...writeFlags, force: {} },
  async run(session) {
    const writer = new Writer(session);
    requireFiles(session);
    const isForced = session.given.isSet("force");
    if (isForced && writer.dryRun !== "none") throw kubectlError("--dry-run can not be used when --force is set");
    const manifests = await readManifests(session);
    const current = await Array.fromAsync(manifests, async ({ info, object }) => {
      const { name, namespace } = targetOf(object);
      const stored = await session.client.get(info, name, namespace).catch(nullIfNotFound);
      return stored && { info, object: stored };
    });
    if (isForced) await deleteObjects(session, writer, current.filter((each) => each !== null));
    for (const [at, { info, object, file }] of manifests.entries()) {
      const { resourceVersion = current[at]?.object.metadata?.resourceVersion, ...metadata } = object.metadata ?? {};
      const isConditional = !isForced && writer.dryRun !== "client" && resourceVersion !== undefined;
      const found = { info, object: { ...object, metadata: { ...metadata, ...isConditional && { resourceVersion } } } };
      await session.attempt(async () => {
        writer.report(await (isForced ? writer.create(found) : writer.replace(found)), "replaced");
      }, `error when replacing "${file}": `);
    }
  },
};
