/** Prepares the manifests of a scheduler for a cluster in which no container runs. */
import { resolve } from "node:path";
import { isRecord } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { applyMergePatch } from "../../../api/patch/merge_patch.ts";
import { ValueError } from "../../../base/values/mod.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { readManifests } from "../../../cluster/operations/lifecycle/mod.ts";
import { withNamespacesFirst } from "../../engine/setup/manifests.ts";
import { render, renderText, type Scope } from "./template.ts";
import type { SchedulerFile } from "./types.ts";

/** A workload's pods would take the jobs' room, and an APIService without its server would break discovery. */
const programKinds = /^(v1 Pod|apps\/v1 \w+|batch\/v1 \w+|apiregistration\.k8s\.io\/v1 APIService)$/;

/** Returns the objects in an order in which they can be applied. @throws ValueError or CliError */
export async function installationOf(
  file: SchedulerFile,
  values: Scope["values"],
  caCertificate: string,
): Promise<{ readonly objects: KubeObject[]; readonly leftOut: string[] }> {
  const all: ManifestObject[] = [];
  for (const [i, item] of file.install.entries()) {
    // A path from the environment is relative to the working directory, as it is in a command.
    const found = typeof item === "string"
      ? await readManifests([{
        path: resolve(item.startsWith("$(") ? "." : file.directory, renderText(item, { values }, `install[${i}]`)),
      }])
      // The reader has checked that the item is an object.
      : [{ file: file.path, object: render(item, { values }, `install[${i}]`) as KubeObject }];
    if (found.length === 0) throw new ValueError(`install[${i}]: ${item} has no objects`);
    all.push(...found);
  }
  const isProgram = ({ apiVersion, kind }: KubeObject) => programKinds.test(`${apiVersion} ${kind}`);
  const nameOf = ({ kind, metadata }: KubeObject) => `${kind} ${metadata?.name}`;
  const objects = merged(withNamespacesFirst(all, new Set()).map(({ object }) => object));
  const unused = new Set(file.webhooks.keys());
  for (const object of objects) {
    for (const webhook of webhooksOf(object)) {
      const service = isRecord(webhook.clientConfig) ? webhook.clientConfig.service : undefined;
      if (!isRecord(service)) continue;
      const port = file.webhooks.get(String(service.name));
      if (port === undefined) {
        throw new ValueError(`${nameOf(object)} calls the Service ${service.name}: give it a port under webhooks`);
      }
      unused.delete(String(service.name));
      webhook.clientConfig = {
        url: `https://127.0.0.1:${values[port]}${service.path ?? ""}`,
        caBundle: btoa(caCertificate),
      };
    }
  }
  for (const service of unused) throw new ValueError(`webhooks.${service}: nothing under install calls that Service`);
  // No webhook can be called before the commands have started.
  const rankOf = ({ kind = "" }: KubeObject) => Number(kind.endsWith("WebhookConfiguration"));
  return {
    objects: objects.filter((each) => !isProgram(each)).sort((a, b) => rankOf(a) - rankOf(b)),
    leftOut: objects.filter(isProgram).map(nameOf),
  };
}

/** A later object of the same kind and name is a merge patch of the earlier one. */
function merged(objects: readonly KubeObject[]): KubeObject[] {
  const versions = Map.groupBy(
    objects,
    ({ apiVersion, kind, metadata }) => `${apiVersion} ${kind} ${metadata?.namespace}/${metadata?.name}`,
  );
  return Array.from(
    versions.values(),
    (all) => all.reduce((object, patch) => applyMergePatch(object, patch) as KubeObject),
  );
}

/** Returns the webhooks of an admission configuration, or the conversion webhook of a CRD. */
function webhooksOf(
  { kind = "", webhooks, spec }: KubeObject & { webhooks?: unknown; spec?: unknown },
): Record<string, unknown>[] {
  if (kind.endsWith("WebhookConfiguration")) return Array.isArray(webhooks) ? webhooks.filter(isRecord) : [];
  const conversion = kind === "CustomResourceDefinition" && isRecord(spec) ? spec.conversion : undefined;
  return isRecord(conversion) && isRecord(conversion.webhook) ? [conversion.webhook] : [];
}
