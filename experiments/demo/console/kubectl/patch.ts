import { parseYaml, YamlSyntaxError } from "../../../../api/codec/yaml.ts";
import { asRecord, equalJson } from "../../../../api/json_value.ts";
import { PatchError } from "../../../../api/patch/errors.ts";
import { applyJsonPatch, applyMergePatch, applyStrategicMergePatch } from "../../../../api/patch/mod.ts";
import { fromUtf8 } from "../../../../base/bytes.ts";
import type { PatchType } from "../../../../client/types.ts";
import { needsInstalledVersion } from "../types.ts";
import { intentOf } from "./apply.ts";
import { kubectlError } from "./errors.ts";
import { filenameFlag, readManifests, readPath } from "./files.ts";
import { type Found, selectObjects } from "./selection.ts";
import type { KubectlCommand, KubectlSession } from "./session.ts";
import { patchTypeOf } from "./three_way_patch.ts";
import { writeFlags, Writer } from "./writer.ts";

export const patch: KubectlCommand = {
  summary: "change some fields of an object",
  examples: ["patch service web -p 'spec: {type: NodePort}'"],
  flags: {
    ...filenameFlag,
    ...writeFlags,
    patch: { short: "-p", value: "<patch>" },
    patchFile: { value: "<file>" },
    type: { value: "strategic|merge|json" },
  },
  async run(session) {
    const writer = new Writer(session);
    const body = await readPatch(session);
    const type = (session.given.text("type") || "strategic").toLowerCase();
    if (type !== "json" && type !== "merge" && type !== "strategic") {
      throw kubectlError(`--type must be one of [json merge strategic], not "${type}"`);
    }
    // kubectl takes a file's object for the state before the patch.
    const { operands } = session.given;
    const isFile = session.given.text("filename") && operands.length === 0;
    for (const found of await (isFile ? readManifests(session) : selectObjects(session, operands))) {
      await session.attempt(async () => {
        const patched = writer.dryRun === "client"
          ? patchLocally(found, type, body)
          : await writer.patch(found, type, body);
        writer.report(
          patched,
          equalJson(intentOf(found.object), intentOf(patched.object)) ? "patched (no change)" : "patched",
          "",
        );
      });
    }
  },
};

async function readPatch(session: KubectlSession): Promise<object> {
  const inline = session.given.text("patch");
  const file = session.given.text("patchFile");
  if (inline && file) throw kubectlError("cannot specify --patch and --patch-file together");
  if (!inline && !file) throw kubectlError("must specify --patch or --patch-file containing the contents of the patch");
  const bytes = file && (await readPath(session, file))?.get(file);
  const text = bytes ? fromUtf8(bytes) : inline;
  if (text === undefined) throw kubectlError(`unable to read patch file: open ${file}: no such file or directory`);
  try {
    // kubectl takes a text that starts with a brace for JSON.
    const value: unknown = text.trimStart().startsWith("{") ? JSON.parse(text) : parseYaml(text).value;
    if (typeof value === "object" && value !== null) return value;
    throw kubectlError("the patch is neither an object nor a list");
  } catch (error) {
    if (error instanceof SyntaxError) throw kubectlError("error decoding patch: it is not valid JSON");
    throw error instanceof YamlSyntaxError
      ? kubectlError(`unable to parse ${JSON.stringify(text)}: ${error.message}`)
      : error;
  }
}

function patchLocally({ info, object }: Found, type: PatchType, body: object): Found {
  if (type === "strategic" && patchTypeOf(info) !== type) {
    throw needsInstalledVersion(`A strategic patch of a ${info.kind}`);
  }
  const apply = { json: applyJsonPatch, merge: applyMergePatch, strategic: applyStrategicMergePatch }[type];
  try {
    return { info, object: asRecord(apply(object, body, info.type)) };
  } catch (error) {
    throw error instanceof PatchError ? kubectlError(error.message) : error;
  }
}
