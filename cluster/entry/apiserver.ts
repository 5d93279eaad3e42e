import { omitUndefined } from "../../base/objects.ts";
import type { Component } from "../../platform/mod.ts";
import {
  callHttps,
  certificates,
  loadCiphers,
  preciseNow,
  upgradeHttps,
  warmUpEntropy,
} from "../../platform/deno/mod.ts";
import { type FrontProxy, openAuditFile, type ServerConfig, startApiServer } from "../../apiserver/mod.ts";
import { clusterInfoPath } from "../operations/machines/join_objects.ts";
import { auditLogPath, loadApiServerOptions } from "../host/apiserver/api_server_options.ts";
import { explainScheduling } from "../wiring/explain_scheduling.ts";
import { readApiTyping } from "../directory/api_typings.ts";
import { readOwnSpec } from "../directory/spec_file.ts";
import { apiServerConfig } from "../wiring/apiserver.ts";
import { outboundClients } from "./_egress.ts";
import { type EntryContext, hasPkiFile, readIdentity, readPkiFile, runEntry } from "./_entry.ts";
import { openStore } from "./_store.ts";
import { openTracer } from "./_tracing.ts";

export async function apiserver(entry: EntryContext): Promise<Component> {
  const { spec, instance, platform } = entry;
  warmUpEntropy();
  const store = await openStore(entry);
  const { encryption, auditPolicy, authentication } = loadApiServerOptions(spec.apiServer ?? {});
  const ciphers = encryption === undefined ? {} : { ciphers: await loadCiphers() };
  const auditFile = auditPolicy === undefined ? null : openAuditFile(auditLogPath(instance.name), platform);
  const { tracer, closing } = openTracer(instance.name, platform);
  const { postHttps, http } = outboundClients(spec, platform);
  const server = await startApiServer(
    {
      ...apiServerConfig(entry, { privateKeyPem: readPkiFile("sa.key"), publicKeyPem: readPkiFile("sa.pub") }),
      authentication: openClusterInfo(spec, authentication),
      ...frontProxy(),
      declarationOf: readApiTyping,
      // Reread the spec, because control planes can be added or removed at runtime.
      askWhy: (pod) => explainScheduling(readOwnSpec(), pod),
      ...omitUndefined({ encryption }),
      ...(auditPolicy === undefined || auditFile === null ? {} : { audit: { policy: auditPolicy, log: auditFile } }),
    },
    { ...platform, network: { ...platform.network, http } },
    store,
    { postHttps, callHttps, upgradeHttps, certificates, ...ciphers, tracer, preciseNow },
  );
  return closing({
    ready: server.ready,
    async stop() {
      await server.stop();
      await auditFile?.close();
      store.close();
    },
  });
}

if (import.meta.main) await runEntry(apiserver);

/** Allows anonymous access to cluster-info, which joining machines read before they have credentials. */
function openClusterInfo(
  { listen }: EntryContext["spec"],
  authentication: Required<ServerConfig>["authentication"],
): Required<ServerConfig>["authentication"] {
  if (listen === undefined || authentication.anonymous !== undefined) return authentication;
  return { ...authentication, anonymous: { enabled: true, paths: [clusterInfoPath], health: true } };
}

/** Loads the front-proxy identity. Older clusters lack one, so they do not proxy to extension apiservers. */
function frontProxy(): { frontProxy?: FrontProxy } {
  if (!hasPkiFile("front-proxy-client.key")) return {};
  return { frontProxy: { ...readIdentity("front-proxy-client", "front-proxy-ca"), clientCa: readPkiFile("ca.crt") } };
}
