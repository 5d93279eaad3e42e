import { asRecord, equalJson } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { needsInstalledVersion } from "../types.ts";
import { kubectlError } from "./errors.ts";
import { parseFiles } from "./files.ts";
import { withoutManagedFields } from "./output/printer.ts";
import { yamlText } from "./output/yaml.ts";
import { type Found, selectObjects } from "./selection.ts";
import type { KubectlCommand, KubectlSession } from "./session.ts";
import { patchTypeOf, threeWayPatch } from "./three_way_patch.ts";
import { Writer } from "./writer.ts";

export const edit: KubectlCommand = {
  summary: "change an object in the editor",
  examples: ["edit deployment web"],
  flags: {},
  async run(session) {
    const [found, ...others] = await selectObjects(session, session.given.operands);
    if (found === undefined) throw kubectlError("edit cancelled, no objects found");
    if (others.length > 0) throw needsInstalledVersion("Editing several objects at once");
    const { files } = session.context.process.host;
    const pathOf = (number: number) => `/tmp/kubectl-edit-${number}.yaml`;
    let number = 1;
    while (await files.exists(pathOf(number))) number++;
    const path = pathOf(number);
    const object = withoutManagedFields(found.object);
    await files.writeFile(path, yamlText(object));
    await session.context.edit(path);
    try {
      await sendChanges(session, { ...found, object }, parseFiles([[path, await files.readFile(path)]]));
    } catch (error) {
      session.printError(`A copy of your changes has been stored to "${path}"`);
      throw error;
    }
    await files.rm(path);
  },
};

async function sendChanges(
  session: KubectlSession,
  found: Found,
  saved: readonly { object: KubeObject }[],
): Promise<void> {
  const { info, object } = found;
  const edited = saved[0]?.object;
  if (edited === undefined) return session.printError("Edit cancelled, saved file was empty.");
  if (saved.length > 1) throw needsInstalledVersion("Editing several objects at once");
  if (equalJson(object, edited)) return session.printError("Edit cancelled, no changes made.");
  const identityOf = ({ apiVersion, kind, metadata }: KubeObject) => [apiVersion, kind, metadata?.name];
  if (!equalJson(identityOf(object), identityOf(edited))) {
    throw kubectlError("At least one of apiVersion, kind and name was changed");
  }
  const writer = new Writer(session);
  const patch = threeWayPatch({ original: object, current: object, wanted: asRecord(edited) }, info.type);
  writer.report(await writer.patch(found, patchTypeOf(info), patch, { isStrict: true }), "edited");
}
