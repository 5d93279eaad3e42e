import { dirname, resolve } from "node:path";
import type { Credentials, DashboardOptions } from "../../addons/dashboard/mod.ts";
import { parseYaml } from "../../api/codec/yaml.ts";
import { dig, items, type Json, record, text, texts } from "../../api/json_value.ts";
import { fromUtf8 } from "../../base/bytes.ts";
import type { HttpClient, Platform } from "../../platform/mod.ts";
import { CliError, exitCode } from "../../cluster/errors.ts";
import { readUserFile, readUserFileIfPresent } from "../../cluster/user_file.ts";

/** A kubeconfig or a part of it. Files that it names are meant from `directory`. */
interface Entry {
  readonly fields: Json;
  readonly directory: string;
}

/** "": none. */
interface Secrets {
  readonly cert: string;
  readonly key: string;
  readonly token: string;
  /** Milliseconds since 1970; NaN: not said. */
  readonly expiresAt: number;
}

/** To ignore one of these would be to act as somebody else, or to reach the cluster otherwise than kubectl does. */
const unsupported = ["insecure-skip-tls-verify", "tls-server-name", "proxy-url", "auth-provider", "as", "username"];
/** Files are read again so often, and a plugin that names no expiry is asked again. */
const rereadMs = 60_000;
const expiryMarginMs = 10_000;

/** A context of kubeconfigs merged as kubectl does: the first file that has a name wins. @throws {CliError} */
export async function openContext(
  paths: readonly string[],
  wanted: string | undefined,
  { network, clock }: Pick<Platform, "network" | "clock">,
): Promise<{ cluster: DashboardOptions["cluster"]; owner: NonNullable<DashboardOptions["owner"]> }> {
  const files = (await Promise.all(paths.map(readFile))).filter((file) => file !== null);
  if (files.length === 0) throw new CliError(exitCode.usage, `There is no kubeconfig at ${paths.join(", ")}`);
  const name = wanted ?? files.map(({ fields }) => text(fields["current-context"])).find(Boolean) ?? "";
  const context = find(files, "context", name).fields;
  const [cluster, user] = [find(files, "cluster", text(context.cluster)), find(files, "user", text(context.user))];
  const field = unsupported.find((each) => cluster.fields[each] || user.fields[each]);
  if (field !== undefined) {
    throw new CliError(exitCode.usage, `Context "${name}" uses ${field}, which the dashboard does not support`);
  }
  const server = text(cluster.fields.server).replace(/\/$/, "");
  if (!/^https?:\/\/./.test(server)) throw new CliError(exitCode.usage, `Context "${name}" has no server's URL`);
  const ca = await pem(cluster, "certificate-authority");

  let last: { cert: string; client: HttpClient } | undefined;
  let current: Promise<Credentials> | undefined;
  let renewAt = Infinity;
  async function renew(): Promise<Credentials> {
    // Requests that come meanwhile share this turn.
    renewAt = Infinity;
    const asked = user.fields.exec ? askPlugin(user, { server, ca }) : readSecrets(user);
    const { cert, key, token, expiresAt } = await asked.finally(() => renewAt = 0);
    renewAt = Number.isNaN(expiresAt) ? clock.now() + rereadMs : expiresAt - expiryMarginMs;
    if (last?.cert !== cert) {
      last?.client.close();
      last = { cert, client: network.http.client({ tls: { ...ca ? { ca } : {}, ...cert ? { cert, key } : {} } }) };
    }
    return { client: last.client, token: token || undefined };
  }
  const credentials = () => current = current === undefined || clock.now() >= renewAt ? renew() : current;
  return { cluster: { name, server, ca: ca || undefined }, owner: { namespace: text(context.namespace), credentials } };
}

async function readFile(path: string): Promise<Entry | null> {
  const content = await readUserFileIfPresent(path);
  try {
    return content === null ? null : { fields: record(parseYaml(content).value), directory: dirname(resolve(path)) };
  } catch (error) {
    throw new CliError(exitCode.usage, `Cannot read ${path}: ${error instanceof Error ? error.message : error}`);
  }
}

function find(files: readonly Entry[], kind: "context" | "cluster" | "user", name: string): Entry {
  const all = files.flatMap(({ fields, directory }) =>
    items(fields[`${kind}s`]).map((each) => ({ name: dig(each, "name"), fields: record(dig(each, kind)), directory }))
  );
  const found = all.find((each) => each.name === name);
  if (found !== undefined) return found;
  throw new CliError(exitCode.usage, `The kubeconfig has no ${name === "" ? `current ${kind}` : `${kind} "${name}"`}`, {
    hint: `it has: ${all.map((each) => each.name).join(", ") || "none"}`,
  });
}

async function namedFile({ fields, directory }: Entry, field: string): Promise<string> {
  return fields[field] ? await readUserFile(resolve(directory, text(fields[field]))) : "";
}

async function pem(entry: Entry, field: string): Promise<string> {
  const data = text(entry.fields[`${field}-data`]);
  if (data === "") return await namedFile(entry, field);
  try {
    return atob(data);
  } catch {
    throw new CliError(exitCode.usage, `The kubeconfig's ${field}-data is not base64`, {
      hint: "kubectl config view leaves it out unless it is given --raw",
    });
  }
}

async function readSecrets(user: Entry): Promise<Secrets> {
  const token = (await namedFile(user, "tokenFile")).trim() || text(user.fields.token);
  return { cert: await pem(user, "client-certificate"), key: await pem(user, "client-key"), token, expiresAt: NaN };
}

/** A credential plugin (client.authentication.k8s.io), by which clouds sign their users in. It gets no standard input. */
async function askPlugin(
  { fields, directory }: Entry,
  { server, ca }: { server: string; ca: string },
): Promise<Secrets> {
  const { command, args, env, apiVersion, provideClusterInfo, installHint } = record(fields.exec);
  const cluster = provideClusterInfo ? { server, "certificate-authority-data": btoa(ca) } : undefined;
  const info = { apiVersion, kind: "ExecCredential", spec: { interactive: false, cluster } };
  const variables = items(env).map((each) => [text(dig(each, "name")), text(dig(each, "value"))]);
  const program = text(command);
  try {
    const { code, stdout } = await new Deno.Command(program.includes("/") ? resolve(directory, program) : program, {
      args: texts(args),
      env: { ...Object.fromEntries(variables), KUBERNETES_EXEC_INFO: JSON.stringify(info) },
      stdin: "null",
      stderr: "inherit",
    }).output();
    if (code !== 0) throw new Error(`exit code ${code}`);
    const status = record(dig(JSON.parse(fromUtf8(stdout)), "status"));
    return {
      cert: text(status.clientCertificateData),
      key: text(status.clientKeyData),
      token: text(status.token),
      expiresAt: Date.parse(text(status.expirationTimestamp)),
    };
  } catch (error) {
    // A SyntaxError quotes what was printed, which may be a secret.
    const reason = error instanceof Error && !(error instanceof SyntaxError) ? error.message : "it printed no JSON";
    throw new CliError(
      exitCode.failed,
      `The credential plugin ${program} failed: ${reason}\n${text(installHint)}`.trim(),
    );
  }
}
