import { omitUndefined } from "../../base/objects.ts";
import { nullIfNotFound } from "../../client/mod.ts";
import { adminTransport, cliPlatform } from "../../cluster/host/access/mod.ts";
import { notReadyError, usageError } from "../../cluster/system/mod.ts";
import { withHubClient } from "../../cluster/operations/federation/mod.ts";
import type { ClusterSpec } from "../../cluster/model/mod.ts";
import { explain } from "../../federation/mod.ts";
import { print } from "../output.ts";
import { escapeForTerminal } from "../../base/printable.ts";
import { findResource, splitReference } from "./resources.ts";

export async function explainPlacement(hub: ClusterSpec, object: string, namespaceFlag: string): Promise<void> {
  const [word, name] = splitReference(object);
  if (name === undefined) throw usageError(`Say which kind "${object}" is, as in deployment/${object}`);
  const platform = cliPlatform();
  const lines = await withHubClient(hub, platform, async (client) => {
    const resource = await findResource(adminTransport(hub, platform), word);
    if (resource === null) throw usageError(`The hub has no resource "${word}"`);
    const { apiVersion, kind } = resource;
    const namespace = resource.namespaced ? namespaceFlag : undefined;
    const lines = await explain(client, omitUndefined({ apiVersion, kind, namespace, name })).catch(nullIfNotFound);
    if (lines !== null) return lines;
    throw notReadyError(`The hub has no ${kind} ${name}${namespace ? ` in namespace ${namespace}` : ""}`);
  });
  print(lines.map(escapeForTerminal).join("\n"));
}
