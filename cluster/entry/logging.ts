import { gunzipSync } from "node:zlib";
import * as logging from "../../addons/logging/mod.ts";
import { parseByteCount, parseDurationMs, parsePortNumber, ValueError } from "../../base/values/mod.ts";
import { loadDatabase } from "../../platform/deno/mod.ts";
import {
  extensionServerFlags,
  extensionServerOptions,
  listenAddress,
  outOfClusterFlags,
  type PodContext,
  resolveContainerPath,
  runInPod,
} from "./_pod.ts";
import { exitWithUsageError, readSettings, type Settings, withMinimum } from "./_settings.ts";

/** The entry point of `sauropod.dev/logging`. argv: `store FLAGS` or `collector FLAGS` (see docs/logging.md). */

const storeFlags = {
  ...extensionServerFlags,
  "data-dir": String,
  "max-size": withMinimum(parseByteCount, "4Mi"),
  retention: withMinimum(parseDurationMs, "1m"),
};

const collectorFlags = {
  ...outOfClusterFlags,
  "data-dir": String,
  node: String,
  "forward-port": parsePortNumber,
  "shared-key": String,
  elasticsearch: httpUrl,
  loki: httpUrl,
  "output-ca": String,
  "output-authorization": (text: string) => text.trim(),
  "loki-tenant": String,
};

function httpUrl(text: string): URL {
  const url = URL.parse(text);
  if (url === null || !/^https?:$/.test(url.protocol)) {
    throw new ValueError("Not a URL such as http://logs.example:9200.");
  }
  if (url.username !== "") throw new ValueError("Give the user and the password by LOG_OUTPUT_AUTHORIZATION.");
  return url;
}

function directoryOf(given: { "data-dir"?: string; kubeconfig?: string }): string {
  if (given.kubeconfig !== undefined) return given["data-dir"] ?? exitWithUsageError("--kubeconfig needs --data-dir");
  return resolveContainerPath(given["data-dir"] ?? logging.logDataDirectory);
}

async function store(given: Settings<typeof storeFlags>): Promise<void> {
  const openDatabase = await loadDatabase();
  await runInPod(logging.logStore.name, (pod) =>
    logging.startLogStore({
      ...extensionServerOptions(logging.logStore, given, pod),
      directory: directoryOf(given),
      maxBytes: given["max-size"] ?? logging.storeBytesMax,
      retentionMs: given.retention ?? logging.retentionMs,
    }, { ...pod.platform, client: pod.client, openDatabase }), given);
}

async function collector(given: Settings<typeof collectorFlags>): Promise<void> {
  if (given.elasticsearch && given.loki) exitWithUsageError("Give --elasticsearch or --loki, not both");
  const port = given["forward-port"] ?? (given.kubeconfig === undefined ? logging.logCollector.port : null);
  const gunzip = (bytes: Uint8Array, maxOutputLength: number) => gunzipSync(bytes, { maxOutputLength });
  const unused = [
    ...given.elasticsearch || given.loki ? [] : ["output-ca", "output-authorization", "loki-tenant"],
    ...port === null ? ["shared-key"] : [],
  ].filter((flag) => flag in given);
  await runInPod(logging.logCollector.name, (pod) => {
    if (unused.length > 0) pod.platform.log.warn("these settings have no effect without their URL or port", { unused });
    return logging.startCollector({
      node: given.node ?? "",
      directory: directoryOf(given),
      output: outputOf(given, pod),
      forward: port === null ? null : { address: listenAddress(pod, port), sharedKey: given["shared-key"] ?? "" },
    }, { ...pod.platform, client: pod.client, transport: pod.transport, gunzip });
  }, given);
}

function outputOf(given: Settings<typeof collectorFlags>, pod: PodContext): logging.Output {
  const { elasticsearch, loki, "output-ca": ca, "output-authorization": authorization, "loki-tenant": tenant } = given;
  const protocol = logging.protocols[loki ? "loki" : "elasticsearch"];
  const url = (loki ?? elasticsearch)?.href.replace(/\/$/, "").replace(protocol.path, "");
  if (url === undefined) return { protocol, transport: (path, init) => pod.transport(logging.logsPath + path, init) };
  const http = pod.platform.network.http.client({ http2: false, ...ca && { tls: { ca: pod.read(ca) } } });
  const extraHeaders = { ...authorization && { authorization }, ...tenant && { "x-scope-orgid": tenant } };
  return {
    protocol,
    transport: (path, { body, ...init }) =>
      http.fetch(url + path, {
        ...init,
        body: body?.slice() ?? null,
        headers: { ...init.headers, ...extraHeaders },
        redirect: "manual",
      }),
  };
}

const [role, ...args] = Deno.args;
if (role === "store") await store(readSettings(args, "LOG", storeFlags));
else if (role === "collector") await collector(readSettings(args, "LOG", collectorFlags));
else exitWithUsageError('The first argument is "store" or "collector"');
