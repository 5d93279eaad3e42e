/** Runs a credential plug-in (client.authentication.k8s.io), as client-go's `auth/exec` does. */
import { parseYaml } from "../../api/codec/yaml.ts";
import { asRecord, asStrings, getPath, items, type Json, text } from "../../api/json_value.ts";
import { toLatin1, utf8 } from "../../base/bytes.ts";
import { errorMessage } from "../../base/errors.ts";
import { omitUndefined } from "../../base/objects.ts";
import type { KubeconfigHost } from "../../platform/kubeconfig_host.ts";
import { type Context, type ExpiringCredentials, isHeaderText } from "./context.ts";

/**
 * @example
 * ```ts
 * import { openKubeconfig } from "sauropod/kubeconfig";
 * import { kubeconfigHost } from "sauropod/node";
 * await openKubeconfig(kubeconfigHost).catch((error) => {
 *   if (error instanceof CredentialPluginError) console.error(`Log in again: ${error.message}`);
 * });
 * ```
 */
export class CredentialPluginError extends Error {
  override readonly name = "CredentialPluginError";
}

/** The extension of a cluster that a plug-in gets as `spec.cluster.config`. */
const configExtension = "client.authentication.k8s.io/exec";

/** @param ca the cluster's CA bundle in PEM, or "" @throws {CredentialPluginError} */
export async function runPlugin(host: KubeconfigHost, context: Context, ca: string): Promise<ExpiringCredentials> {
  const { fields, file } = context.user;
  const { command, args, env, apiVersion, provideClusterInfo, interactiveMode, installHint } = asRecord(fields.exec);
  const program = text(command);
  try {
    if (program === "") throw new Error("the kubeconfig gives it no command");
    const interactive = interactiveMode !== "Never" && (host.hasTerminal?.() ?? false);
    if (interactiveMode === "Always" && !interactive) {
      throw new Error("its interactiveMode is Always, but standard input is not a terminal");
    }
    const cluster = provideClusterInfo ? clusterInfoOf(context, ca) : undefined;
    const variables = items(env).map((each) => [text(getPath(each, "name")), text(getPath(each, "value"))]);
    const output = await host.run(program.includes("/") ? host.resolve(file, program) : program, asStrings(args), {
      ...Object.fromEntries(variables),
      KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion, kind: "ExecCredential", spec: { interactive, cluster } }),
    }, { interactive });
    const credentials = credentialsIn(output);
    // Running the plug-in again to look for newer credentials could ask the user for a code each time.
    return interactive && Number.isNaN(credentials.expiresAt) ? { ...credentials, expiresAt: Infinity } : credentials;
  } catch (error) {
    const message = `The credential plugin ${program} failed: ${errorMessage(error)}\n${text(installHint)}`;
    throw new CredentialPluginError(message.trim());
  }
}

function clusterInfoOf({ server, cluster: { fields } }: Context, ca: string): Json {
  const extension = items(fields.extensions).find((each) => getPath(each, "name") === configExtension);
  return omitUndefined({
    server,
    "tls-server-name": fields["tls-server-name"] || undefined,
    "insecure-skip-tls-verify": fields["insecure-skip-tls-verify"] || undefined,
    "certificate-authority-data": ca === "" ? undefined : btoa(toLatin1(utf8(ca))),
    "proxy-url": fields["proxy-url"] || undefined,
    "disable-compression": fields["disable-compression"] || undefined,
    config: getPath(extension, "extension") ?? null,
  });
}

function credentialsIn(output: string): ExpiringCredentials {
  const status = asRecord(getPath(parseOutput(output), "status"));
  const cert = text(status.clientCertificateData);
  const key = text(status.clientKeyData);
  const token = text(status.token).trim();
  if ((cert === "") !== (key === "")) throw new Error("it printed a certificate or a key, but not both");
  if (token === "" && cert === "") throw new Error("it printed neither a token nor a certificate");
  if (!isHeaderText(token)) throw new Error("its token has a character that no HTTP header can carry");
  return { cert, key, token, expiresAt: Date.parse(text(status.expirationTimestamp)) };
}

/** client-go takes YAML too. */
function parseOutput(output: string): unknown {
  try {
    const { value } = parseYaml(output);
    if (typeof value === "object" && value !== null) return value;
  } catch {
    // The parser's error quotes the output, which may be a secret.
  }
  throw new Error("it printed no JSON");
}
