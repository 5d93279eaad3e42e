import { kindsWith } from "../../api/kinds/gated.ts";
import type { Component } from "../../platform/mod.ts";
import { callHttps, certificates, loadCiphers, upgradeHttps } from "../../platform/deno/mod.ts";
import { type FrontProxy, openAuditFile, type ServerConfig, startApiServer } from "../../apiserver/mod.ts";
import { apiServerHost, apiServerPort, serviceCidr } from "../model/addresses.ts";
import { hasCniNetwork } from "../model/runtimes.ts";
import { clusterInfoPath } from "../machines/join_objects.ts";
import { auditLogPath, loadApiServerOptions } from "../components/api_server_options.ts";
import { askWhy } from "../components/scheduling.ts";
import { readOwnSpec } from "../spec_file.ts";
import { outboundClients } from "./_egress.ts";
import { type Entry, hasPkiFile, readIdentity, readPkiFile, runEntry } from "./_entry.ts";
import { openStore } from "./_store.ts";
import { openTracer } from "./_tracing.ts";

export async function apiserver({ spec, instance, timers, platform }: Entry): Promise<Component> {
  const store = await openStore(spec, instance.number, platform);
  const { encryption, auditPolicy, authentication } = loadApiServerOptions(spec.apiServer ?? {});
  const ciphers = encryption === undefined ? {} : { ciphers: await loadCiphers() };
  const auditFile = auditPolicy === undefined ? null : openAuditFile(auditLogPath(instance.name), platform);
  const { tracer, closing } = openTracer(instance.name, platform);
  const host = apiServerHost(spec, instance.number);
  const { postHttps, http } = outboundClients(spec, platform);
  const server = await startApiServer(
    {
      name: instance.name,
      kinds: kindsWith(spec.featureGates),
      address: `tcp:${host}:${apiServerPort}`,
      advertise: { address: host, port: apiServerPort },
      tls: readIdentity("apiserver"),
      kubeletClient: readIdentity("apiserver-kubelet-client"),
      serviceAccount: {
        privateKeyPem: readPkiFile("sa.key"),
        publicKeyPem: readPkiFile("sa.pub"),
        issuer: "https://kubernetes.default.svc.cluster.local",
      },
      authentication: openClusterInfo(spec, authentication),
      admissionPlugins: admissionPluginsOf(spec),
      ...frontProxy(),
      serviceCidr: serviceCidr(spec),
      ...(hasCniNetwork(spec) && spec.hollowNodes === 0 ? {} : { simulatedCidr: "100.64.0.0/10" }),
      allowLoopbackEndpoints: true,
      declarationOf,
      // Control planes come and go while this runs.
      askWhy: (pod) => askWhy(readOwnSpec(), pod),
      traceSamplingPerMillion: spec.traceSamplingPerMillion ?? 0,
      ...(encryption === undefined ? {} : { encryption }),
      ...(auditPolicy === undefined || auditFile === null ? {} : { audit: { policy: auditPolicy, log: auditFile } }),
      timers: {
        endpointReconcileMs: timers.apiServer.endpointReconcileMs,
        eventTtlMs: spec.apiServer?.eventTtlMs,
        podTolerationSeconds: timers.node.podEvictionMs / 1000,
      },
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

/** Where nobody judges nodes, nobody would take away the taint that a new one is given. */
function admissionPluginsOf({ apiServer, nodeLifecycle }: Entry["spec"]): Required<ServerConfig>["admissionPlugins"] {
  const { enable = [], disable = [] } = apiServer?.admissionPlugins ?? {};
  return { enable, disable: nodeLifecycle === false ? [...disable, "TaintNodesByCondition"] : disable };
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
