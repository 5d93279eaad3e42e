import { createPrivateKey, createPublicKey } from "node:crypto";
import {
  checkAuthenticationConfiguration,
  enabledPlugins,
  openAuditFile,
  parseAuditPolicy,
  parseAuthenticationConfiguration,
  parseTokenFile,
  type ServerConfig,
} from "../../../apiserver/mod.ts";
import { parseYaml } from "../../../api/codec/yaml.ts";
import { errorMessage } from "../../../base/errors.ts";
import { decodeTextFile } from "../../../base/text_file.ts";
import type { Component, Platform } from "../../../platform/mod.ts";
import type { LocalStore } from "../../../store/mod.ts";
import { dataDirectoryUrlPath } from "./etcd.ts";
import { type ApiServerFlags, type FlagName, readApiServerFlags } from "./flags.ts";
import { openJournaledStore } from "./journal.ts";
import type { EnvtestMode } from "../../model/mod.ts";
import { startTestServer } from "./server.ts";

const etcdTimeoutMs = 15_000;

/** Starts the kube-apiserver stand-in. @param warn called for each ignored setting */
export async function startKubeApiServer(
  args: readonly string[],
  { mode, version, warn }: {
    readonly mode: EnvtestMode;
    readonly version?: string | undefined;
    readonly warn: (message: string) => void;
  },
  platform: Platform,
): Promise<Component> {
  const flags = readApiServerFlags(args, version);
  if (flags.refusals.length > 0) throw new Error(flags.refusals.join("; "));
  flags.warnings.forEach((each) => warn(each));
  const inCertDir = (name: string) => `${flags.last("cert-dir") ?? "/var/run/kubernetes"}/${name}`;
  const cert = readFile(flags, "tls-cert-file", inCertDir("apiserver.crt"));
  const key = pkcs8(readFile(flags, "tls-private-key-file", inCertDir("apiserver.key")));
  const hasClientCa = flags.last("client-ca-file") !== undefined;
  const tls = { cert, key, ca: hasClientCa ? readFile(flags, "client-ca-file") : cert };
  const auditPath = flags.last("audit-policy-file") && flags.last("audit-log-path");
  const audit = auditPath && {
    policy: parseAuditPolicy(parseYaml(readFile(flags, "audit-policy-file")).value),
    log: openAuditFile(auditPath === "-" ? "/dev/stdout" : auditPath, platform),
  };
  const config = { ...configOf(flags, tls.ca), admissionPlugins: pluginsOf(flags, warn), ...audit && { audit } };
  if (flags.last("authentication-config")) {
    const { value } = parseYaml(readFile(flags, "authentication-config"));
    for (const warning of await checkAuthenticationConfiguration(value)) warn(warning);
  }
  const server = await startTestServer({
    mode,
    host: flags.last("bind-address") ?? "127.0.0.1",
    port: Number(flags.last("secure-port") ?? 6443),
    tls,
    features: flags.features,
    config,
    store: await openStore(flags.list("etcd-servers")[0], warn, platform),
  }, platform);
  return {
    ready: server.ready,
    // Connections are not drained, because the process is about to exit and open watches would delay it.
    async stop() {
      if (audit) await audit.log.close();
    },
  };
}

/** Opens the store in the etcd stand-in's directory. Returns undefined, meaning in-memory, if that is unavailable. */
async function openStore(
  etcdUrl: string | undefined,
  warn: (message: string) => void,
  platform: Platform,
): Promise<LocalStore | undefined> {
  if (etcdUrl === undefined) return undefined;
  const etcd = platform.network.http.client({ http2: false, direct: true });
  let directory: string;
  try {
    const response = await etcd.fetch(etcdUrl + dataDirectoryUrlPath, { signal: AbortSignal.timeout(etcdTimeoutMs) });
    directory = await response.text();
    if (response.status !== 200) throw new Error("it is not the stand-in");
  } catch (error) {
    warn(`starting with an empty store that a restart loses, since etcd cannot keep it: ${errorMessage(error)}`);
    return undefined;
  } finally {
    etcd.close();
  }
  return await openJournaledStore(directory, platform);
}

function readFile(flags: ApiServerFlags, name: FlagName, byDefault?: string): string {
  const path = flags.last(name) ?? byDefault;
  if (path === undefined) throw new Error(`--${name} is required`);
  try {
    return decodeTextFile(Deno.readFileSync(path));
  } catch (cause) {
    throw new Error(`Cannot read --${name}: ${errorMessage(cause)}`, { cause });
  }
}

/** Converts a key to PKCS #8, because kube-apiserver also accepts PKCS #1 and SEC 1. */
function pkcs8(pem: string): string {
  return String(createPrivateKey(pem).export({ type: "pkcs8", format: "pem" }));
}

function configOf(
  flags: ApiServerFlags,
  clientCa: string,
): Pick<ServerConfig, "serviceAccount"> & Partial<ServerConfig> {
  const has = (name: FlagName) => flags.last(name) !== undefined;
  const allowsEverything = !has("authorization-mode") || flags.list("authorization-mode").includes("AlwaysAllow");
  const privateKeyPem = pkcs8(readFile(flags, "service-account-signing-key-file"));
  return {
    serviceAccount: {
      privateKeyPem,
      publicKeyPem: String(createPublicKey(privateKeyPem).export({ type: "spki", format: "pem" })),
      issuer: flags.list("service-account-issuer")[0] ?? "https://kubernetes.default.svc",
    },
    serviceCidr: flags.last("service-cluster-ip-range")?.replaceAll(" ", "") || "10.0.0.0/24",
    allowsEverything,
    authentication: {
      // Upstream turns anonymous requests off when it authorizes everything.
      anonymous: {
        enabled: !/^(false|f|0)$/i.test(flags.last("anonymous-auth") ?? "") && !allowsEverything,
        paths: [],
        health: true,
      },
      ...has("token-auth-file") && { tokens: parseTokenFile(readFile(flags, "token-auth-file")) },
      ...has("authentication-config") &&
        parseAuthenticationConfiguration(parseYaml(readFile(flags, "authentication-config")).value),
    },
    ...has("proxy-client-cert-file") && {
      frontProxy: {
        cert: readFile(flags, "proxy-client-cert-file"),
        key: pkcs8(readFile(flags, "proxy-client-key-file")),
        ca: readFile(flags, "requestheader-client-ca-file"),
        allowedNames: flags.list("requestheader-allowed-names"),
        clientCa,
      },
    },
  };
}

function pluginsOf(flags: ApiServerFlags, warn: (message: string) => void): { enable: string[]; disable: string[] } {
  function canSwitch(name: string): boolean {
    try {
      return Boolean(enabledPlugins({ enable: [name] }));
    } catch {
      warn(`admission plug-in ${name} cannot be switched here`);
      return false;
    }
  }
  const enable = flags.list("enable-admission-plugins").filter(canSwitch);
  // NodeRestriction is on by default in our clusters, and off in upstream's apiserver.
  const offByDefault = enable.includes("NodeRestriction") ? [] : ["NodeRestriction"];
  return { enable, disable: [...flags.list("disable-admission-plugins").filter(canSwitch), ...offByDefault] };
}
