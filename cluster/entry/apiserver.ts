import { omitUndefined } from "../../base/objects.ts";
import type { Component } from "../../platform/mod.ts";
import { callHttps, certificates, gatherEntropy, loadCiphers, upgradeHttps } from "../../platform/deno/mod.ts";
import { type FrontProxy, openAuditFile, type ServerConfig, startApiServer } from "../../apiserver/mod.ts";
import { clusterInfoPath } from "../operations/machines/join_objects.ts";
import { auditLogPath, loadApiServerOptions } from "../host/apiserver/api_server_options.ts";
import { askWhy } from "../wiring/scheduling.ts";
import { readOwnSpec } from "../directory/spec_file.ts";
import { apiServerConfig } from "../wiring/apiserver.ts";
import { outboundClients } from "./_egress.ts";
import { type Entry, hasPkiFile, readIdentity, readPkiFile, runEntry } from "./_entry.ts";
import { openStore } from "./_store.ts";
import { openTracer } from "./_tracing.ts";

export async function apiserver(entry: Entry): Promise<Component> {
  const { spec, instance, platform } = entry;
  gatherEntropy();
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
      declarationOf,
      // Control planes come and go while this runs.
      askWhy: (pod) => askWhy(readOwnSpec(), pod),
      ...omitUndefined({ encryption }),
      ...(auditPolicy === undefined || auditFile === null ? {} : { audit: { policy: auditPolicy, log: auditFile } }),
    },
    { ...platform, network: { ...platform.network, http } },
    store,
    { postHttps, callHttps, upgradeHttps, certificates, ...ciphers, tracer },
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

/** Machines that are to join read where the cluster is and how to know it before they can prove anything. */
function openClusterInfo(
  { listen }: Entry["spec"],
  authentication: Required<ServerConfig>["authentication"],
): Required<ServerConfig>["authentication"] {
  if (listen === undefined || authentication.anonymous !== undefined) return authentication;
  return { ...authentication, anonymous: { enabled: true, paths: [clusterInfoPath], health: true } };
}

/** The types package as it lies in Deno's cache; read file by file, when someone wants an explanation. */
function declarationOf(className: string): string | undefined {
  try {
    const file = import.meta.resolve(`@kubernetes/client-node/dist/gen/models/${className}.d.ts`);
    return Deno.readTextFileSync(new URL(file));
  } catch {
    // Not fetched, or not in there: then there is nothing to say.
    return undefined;
  }
}

/** Clusters made before there was one have none: their apiservers ask no extension apiserver. */
function frontProxy(): { frontProxy?: FrontProxy } {
  if (!hasPkiFile("front-proxy-client.key")) return {};
  return { frontProxy: { ...readIdentity("front-proxy-client", "front-proxy-ca"), clientCa: readPkiFile("ca.crt") } };
}
