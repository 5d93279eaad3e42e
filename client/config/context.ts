import { parseYaml } from "../../api/codec/yaml.ts";
import { dig, items, type Json, record, text } from "../../api/json_value.ts";
import { errorMessage } from "../../base/errors.ts";

export class KubeconfigError extends Error {
  override readonly name = "KubeconfigError";
  /** What to do about it. */
  readonly hint: string | undefined;

  constructor(message: string, hint?: string) {
    super(message);
    this.hint = hint;
  }
}

/** A kubeconfig, or its entry for a cluster or a user. */
export interface Entry {
  readonly fields: Json;
  /** Relative paths in the entry start at this file's directory. */
  readonly file: string;
}

export interface Context {
  readonly name: string;
  readonly namespace: string;
  readonly server: string;
  readonly cluster: Entry;
  readonly user: Entry;
}

export function parseKubeconfig(content: string, file: string): Entry {
  try {
    return { fields: record(parseYaml(content).value), file };
  } catch (error) {
    throw new KubeconfigError(`Cannot read ${file}: ${errorMessage(error)}`);
  }
}

/** Merges as kubectl does: the first file that has a name wins. @param wanted by default the current context */
export function selectContext(files: readonly Entry[], wanted: string | undefined): Context {
  const name = wanted ?? files.map(({ fields }) => text(fields["current-context"])).find(Boolean) ?? "";
  const context = find(files, "context", name).fields;
  const [cluster, user] = [find(files, "cluster", text(context.cluster)), find(files, "user", text(context.user))];
  const server = text(cluster.fields.server).replace(/\/$/, "");
  if (!/^https?:\/\/./.test(server)) throw new KubeconfigError(`Context "${name}" has no server URL`);
  return { name, namespace: text(context.namespace), server, cluster, user };
}

function find(files: readonly Entry[], kind: "context" | "cluster" | "user", name: string): Entry {
  const all = files.flatMap(({ fields, file }) =>
    items(fields[`${kind}s`]).map((each) => ({ name: dig(each, "name"), fields: record(dig(each, kind)), file }))
  );
  const found = all.find((each) => each.name === name);
  if (found !== undefined) return found;
  throw new KubeconfigError(
    `The kubeconfig has no ${name === "" ? `current ${kind}` : `${kind} "${name}"`}`,
    `it has: ${all.map((each) => each.name).join(", ") || "none"}`,
  );
}

/** Ignoring one of `fields` would mean acting as another user, or reaching the cluster otherwise than kubectl does. */
export function refuseFields({ name, server, cluster, user }: Context, fields: readonly string[]): void {
  const serverName = text(cluster.fields["tls-server-name"]);
  const field = serverName !== "" && serverName !== URL.parse(server)?.hostname
    ? "tls-server-name"
    : fields.find((each) => cluster.fields[each] || user.fields[each]);
  if (field !== undefined) throw new KubeconfigError(`Context "${name}" uses ${field}, which is not supported`);
}

/** The PEM text in `FIELD-data`, or "". */
export function inlinePem({ fields }: Entry, field: string): string {
  try {
    return atob(text(fields[`${field}-data`]));
  } catch {
    throw new KubeconfigError(
      `The kubeconfig's ${field}-data is not base64`,
      "kubectl config view leaves it out unless it is given --raw",
    );
  }
}
