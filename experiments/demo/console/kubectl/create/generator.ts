/** Builds the subcommands of `kubectl create`, which generate an object from flags. */
import { asRecord, type Json } from "../../../../../api/json_value.ts";
import { apiVersionOf, type ResourceInfo } from "../../../../../api/resources.ts";
import { rewordAs } from "../errors.ts";
import { withLastApplied } from "../last_applied.ts";
import type { Found } from "../selection.ts";
import type { KubectlCommand, KubectlSession } from "../session.ts";
import { writeFlags, Writer } from "../writer.ts";

export interface Generator extends Omit<KubectlCommand, "run"> {
  readonly info: ResourceInfo;
  /** The text that kubectl writes before the server's refusal, if it does not print that in the usual way. */
  readonly failure?: string;
  /** Returns the object without its kind and name. */
  generate(session: KubectlSession, name: string): Json | Promise<Json>;
}

/** Completes a generated object, and drops its undefined fields. It names its namespace only if the command line does. */
export function generated(session: KubectlSession, info: ResourceInfo, name: string, fields: Json): Found {
  const namespace = info.namespaced && session.given.text("namespace") || undefined;
  const metadata = { name, namespace, ...asRecord(fields.metadata) };
  const object = JSON.parse(JSON.stringify({ apiVersion: apiVersionOf(info), kind: info.kind, ...fields, metadata }));
  return { info, object: session.given.isSet("saveConfig") ? withLastApplied(object) : object };
}

export function generatorCommand({ info, failure, generate, ...command }: Generator): KubectlCommand {
  return {
    ...command,
    flags: { ...command.flags, ...writeFlags, saveConfig: {} },
    async run(session) {
      const names = session.given.beforeDashes;
      if (names.length !== 1) throw session.usageError(`exactly one NAME is required, got ${names.length}`);
      const writer = new Writer(session);
      const [name = ""] = names;
      const creating = writer.create(generated(session, info, name, await generate(session, name)));
      writer.report(await (failure === undefined ? creating : creating.catch(rewordAs(failure))), "created");
    },
  };
}
