import { Buffer } from "node:buffer";
import { createPrivateKey, X509Certificate } from "node:crypto";
import { text } from "../../../base/json.ts";
import { stringify } from "yaml";
import { type KubeContext, mergeContext } from "../../../client/mod.ts";
import { CliError, failedError, readTextIfPresent, writeDurableFile } from "../../system/mod.ts";
import { clusterPaths, dataDirectory, readSpec } from "../../directory/mod.ts";
import {
  addContext,
  type ContextUndoRecord,
  currentContextOf,
  entriesNamed,
  isEmptyConfig,
  removeContext,
} from "./context_text.ts";
import {
  cannotEditError,
  kubeconfigPaths,
  pathForNewContext,
  readKubeconfig,
  realPath,
  requireWritable,
  sudoUserKubeconfigPath,
  writeKubeconfigText,
} from "./files.ts";
import { withKubeconfigLock } from "./lock.ts";
import { parseYamlMap, YamlTextError } from "./splice.ts";
import { balancerUrl, type ClusterSpec } from "../../model/mod.ts";

/** Determines who owns a kubeconfig's entries. The name is not enough, because the real kind also uses `kind-NAME`. */
type EntryOwner =
  | "none"
  | "this cluster"
  /** A Sauropod cluster in another home, or one that has been deleted or replaced. */
  | "another cluster"
  | "another program"
  /** The file has the context, but not the cluster and user entries that it refers to. */
  | "unknown";

/** Matches the CA subject that every Sauropod release has used. */
const ownIssuer = /^CN=sauropod-.+-ca$/;

export function contextName({ name, kindName }: Pick<ClusterSpec, "name" | "kindName">): string {
  return kindName === undefined ? `sauropod-${name}` : `kind-${kindName}`;
}

/** Returns a cluster's context name, even if the cluster does not exist yet or its spec is damaged. */
export async function contextNameOf(name: string): Promise<string> {
  return contextName(await readSpec(name).catch(() => null) ?? { name });
}

/** Returns the current context from the first file that sets one, as kubectl does, or "" if none does. */
export async function currentContext(): Promise<string> {
  for (const path of kubeconfigPaths()) {
    const current = await readKubeconfig(path).then((text) => currentContextOf(parseYamlMap(text ?? "").value)).catch(
      () => "",
    );
    if (current !== "") return current;
  }
  return "";
}

async function contextOf(spec: ClusterSpec): Promise<KubeContext> {
  const read = (file: string) => Deno.readTextFile(`${dataDirectory(spec.name)}/${clusterPaths.pki}/${file}`);
  return {
    name: contextName(spec),
    server: balancerUrl(spec),
    ca: await read("ca.crt"),
    cert: await read("admin.crt"),
    key: asSec1(await read("admin.key")),
  };
}

/** Converts a key to SEC 1, as kubeadm and kind write it. Some clients, such as fabric8, accept nothing else. */
export function asSec1(pem: string): string {
  return createPrivateKey(pem).export({ type: "sec1", format: "pem" }).toString();
}

/** Returns a standalone kubeconfig for this cluster. @param server the API URL to write into it */
export async function kubeconfigText(spec: ClusterSpec, server = balancerUrl(spec)): Promise<string> {
  return stringify(mergeContext(null, { ...await contextOf(spec), server }), { lineWidth: 0 });
}

/** Writes the cluster's own kubeconfig. With `merge`, also adds it to the user's as the current context. */
export async function writeKubeconfig(
  spec: ClusterSpec,
  options: { readonly merge: boolean; readonly server?: string },
): Promise<void> {
  await writeDurableFile(`${dataDirectory(spec.name)}/${clusterPaths.kubeconfig}`, await kubeconfigText(spec));
  if (!options.merge) return;
  const paths = kubeconfigPaths();
  const path = await pathForNewContext(paths);
  if (path === undefined) return;
  const context = { ...await contextOf(spec), server: options.server ?? balancerUrl(spec) };
  await requireNoForeignEntries(spec.name, context.name);
  // Earlier copies are removed. Another cluster's context stays, because kubectl uses the first definition it finds.
  for (const other of paths.filter((each) => each !== path)) {
    const owner = await ownerIn(other, spec.name, context.name).catch(() => "none");
    if (owner === "this cluster") await removeContextFrom(other, spec.name).catch(() => {});
  }
  await mergeInto(path, context, spec.name, clusterPaths.kubeconfigUndo);
  // Update the sudo caller's file too, because `kubectl` and `sudo kubectl` read different files.
  const callerPath = sudoUserKubeconfigPath();
  if (callerPath !== undefined) await mergeInto(callerPath, context, spec.name, clusterPaths.callersKubeconfigUndo);
}

async function mergeInto(path: string, context: KubeContext, name: string, recordFile: string): Promise<void> {
  await withKubeconfigLock(path, async () => {
    const { text, without, isOurs, merged } = await inspectKubeconfig(path, name);
    const owner = await ownerIn(path, name, context.name);
    const displaced = owner === "another cluster" ? readContext(text ?? "", context.name) : merged?.displaced;
    // The user may have chosen a namespace since the last start.
    const namespace = owner === "this cluster"
      ? entriesNamed(text ?? "", context.name).context?.["namespace"]
      : undefined;
    const added = change(
      path,
      () => addContext(without, { ...context, ...typeof namespace === "string" && { namespace } }),
    );
    const record: MergeRecord = {
      path: await realPath(path),
      isOurs: isOurs || text === null,
      undo: added.undo,
      displaced,
    };
    await writeDurableFile(`${dataDirectory(name)}/${recordFile}`, JSON.stringify(record));
    if (added.text !== text) await writeKubeconfigText(path, added.text);
  });
}

/**
 * Checks, before a cluster is created or started, that its context can be merged.
 * @param spec null if the cluster does not exist yet
 * @param kindName the kind name of a cluster that does not exist yet
 * @throws CliError if {@linkcode writeKubeconfig} would fail
 */
export async function requireMergeable(name: string, spec: ClusterSpec | null, kindName?: string): Promise<void> {
  const newName = kindName === undefined ? await contextNameOf(name) : contextName({ name, kindName });
  const context = spec === null ? { name: newName, server: "", ca: "", cert: "", key: "" } : await contextOf(spec);
  await requireNoForeignEntries(name, context.name);
  for (const path of [await pathForNewContext(kubeconfigPaths()), sudoUserKubeconfigPath()]) {
    if (path === undefined) continue;
    const { text, without } = await inspectKubeconfig(path, name, context.name);
    const added = change(path, () => addContext(without, context));
    if (added.text !== text) await requireWritable(path);
  }
}

/** Changes only the certificates, in the kubeconfig in the cluster's `directory` and in those it was merged into. */
export async function renewInKubeconfigs(directory: string, renewed: ReadonlyMap<string, string>): Promise<void> {
  const records = await readRecords(directory);
  const encoded = new Map([...renewed].map(([before, after]) => [btoa(before), btoa(after)]));
  // Only whole values are replaced, because a CA's text is also the beginning of a bundle that contains it.
  const renew = (text: string) => text.replace(/[A-Za-z0-9+/]+=*/g, (value) => encoded.get(value) ?? value);
  for (const path of [...recordFiles, clusterPaths.kubeconfig].map((file) => `${directory}/${file}`)) {
    const text = await readTextIfPresent(path);
    if (text !== null) await writeDurableFile(path, renew(text));
  }
  for (const { path } of records) {
    await withKubeconfigLock(path, async () => {
      const text = await readKubeconfig(path);
      if (text !== null && renew(text) !== text) await writeKubeconfigText(path, renew(text));
    });
  }
}

/**
 * Removes the context from the user's kubeconfigs, and deletes a file that was created only for it. Idempotent.
 * @returns a message for each file that could not be changed, since that must not block the cluster's removal
 */
export async function removeKubeconfig(name: string): Promise<string[]> {
  const problems: string[] = [];
  const merged = (await readRecords(dataDirectory(name))).map(({ path }) => path);
  for (const path of new Set([...kubeconfigPaths(), ...merged])) {
    try {
      const owner = await ownerIn(path, name, await contextNameOf(name));
      // The user may have deleted some of the entries that were merged into this file, or all but `current-context`.
      const isLeftOver = ["unknown", "none"].includes(owner) && merged.includes(await realPath(path));
      if (owner === "this cluster" || isLeftOver) await removeContextFrom(path, name);
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      // An unreadable file is reported only if the merge record shows that the context was added to it.
      const isReadable = await readKubeconfig(path).then(() => true, () => false);
      if (!isReadable && !merged.includes(await realPath(path))) continue;
      problems.push(`${error.message}. It may still name the context ${await contextNameOf(name)}`);
    }
  }
  return problems;
}

/** Returns the owner of the context's entries. @param name the cluster's name @throws CliError if unreadable */
async function ownerIn(path: string, name: string, context: string): Promise<EntryOwner> {
  const text = await readKubeconfig(path);
  if (text === null || !text.includes(context)) return "none";
  const ownCa = await readTextIfPresent(`${dataDirectory(name)}/${clusterPaths.pki}/ca.crt`);
  return change(path, () => ownerOfEntries(text, context, ownCa));
}

/**
 * Fails if another program's entry has this name in any `KUBECONFIG` file. It may hold the only copy of its
 * credentials, and one entry would shadow the other. A context from another Sauropod home may be overwritten, because
 * `start` writes it again.
 */
async function requireNoForeignEntries(name: string, context: string): Promise<void> {
  for (const path of [...kubeconfigPaths(), sudoUserKubeconfigPath()]) {
    // A file that cannot be read is never changed.
    if (path === undefined || await ownerIn(path, name, context).catch(() => "none") !== "another program") continue;
    throw failedError(`The kubeconfig ${path} has an entry named ${context} that Sauropod did not write`, {
      hint: "choose another --name, or set KUBECONFIG to another file; if that cluster is gone: " +
        ["context", "cluster", "user"].map((kind) => `kubectl config delete-${kind} ${context}`).join("; "),
    });
  }
}

async function removeContextFrom(path: string, name: string): Promise<void> {
  // Check before locking, so that a file without the context is never touched.
  if (!(await readKubeconfig(path))?.includes(await contextNameOf(name))) return;
  await withKubeconfigLock(path, async () => {
    const { text, without, isOurs, merged: { displaced } = {} } = await inspectKubeconfig(path, name);
    if (without === null || without === text) return;
    if (displaced !== undefined && await isListening(displaced.server)) {
      await writeKubeconfigText(path, change(path, () => addContext(without, displaced, "unless there is one").text));
    } else if (isOurs && change(path, () => isEmptyConfig(without))) await Deno.remove(await realPath(path));
    else await writeKubeconfigText(path, without);
  });
}

/** Returns undefined if the user has removed a part that Sauropod writes. */
function readContext(kubeconfig: string, name: string): KubeContext | undefined {
  const { cluster, context, user } = entriesNamed(kubeconfig, name);
  const [ca, cert, key] = [
    cluster?.["certificate-authority-data"],
    user?.["client-certificate-data"],
    user?.["client-key-data"],
  ]
    .map((data) => Buffer.from(text(data), "base64").toString());
  const namespace = text(context?.["namespace"]);
  if (!ca || !cert || !key) return undefined;
  return { name, server: text(cluster?.["server"]), ca, cert, key, ...namespace !== "" && { namespace } };
}

/** A cluster that is stopped writes its context again when it starts, and one that is gone must not get it back. */
async function isListening(server: string): Promise<boolean> {
  const [, port] = /^https:\/\/127\.0\.0\.1:(\d+)$/.exec(server) ?? [];
  return port !== undefined && await Deno.connect({ hostname: "127.0.0.1", port: Number(port) })
    .then((connection) => (connection.close(), true), () => false);
}

/** The record of the last merge, which is kept in the cluster's directory. */
interface MergeRecord {
  readonly path: string;
  /** Whether Sauropod created the file for this context. */
  readonly isOurs: boolean;
  readonly undo: ContextUndoRecord;
  /** Another home's context of the same name, which `down` puts back if that cluster still runs. */
  readonly displaced?: KubeContext | undefined;
}

const recordFiles = [clusterPaths.kubeconfigUndo, clusterPaths.callersKubeconfigUndo];

async function readRecords(directory: string): Promise<MergeRecord[]> {
  const texts = await Promise.all(recordFiles.map((file) => readTextIfPresent(`${directory}/${file}`)));
  return texts.flatMap((text) => parseRecord(text) ?? []);
}

function parseRecord(text: string | null): MergeRecord | null {
  try {
    return text === null ? null : JSON.parse(text) as MergeRecord; // `mergeInto` writes it atomically.
  } catch {
    return null;
  }
}

/** Reads a kubeconfig, and returns its text both with and without the cluster's context. */
async function inspectKubeconfig(
  path: string,
  name: string,
  given?: string,
): Promise<{ text: string | null; without: string | null; isOurs: boolean; merged?: MergeRecord | undefined }> {
  const text = await readKubeconfig(path);
  const real = await realPath(path);
  const merged = (await readRecords(dataDirectory(name))).find((record) => record.path === real);
  if (text === null) return { text, without: null, isOurs: true };
  const context = given ?? await contextNameOf(name);
  const textWithoutContext = change(path, () => removeContext(text, context, merged?.undo ?? null));
  return { text, without: textWithoutContext, isOurs: merged?.isOurs ?? false, merged };
}

function change<T>(path: string, body: () => T): T {
  try {
    return body();
  } catch (cause) {
    if (cause instanceof YamlTextError) throw cannotEditError(path, cause.message, cause);
    throw cause;
  }
}

/** Identifies the owner by certificate. @param ownCa the cluster's CA certificate, if any @throws YamlTextError */
function ownerOfEntries(kubeconfig: string, name: string, ownCa: string | null): EntryOwner {
  const { cluster, context, user } = entriesNamed(kubeconfig, name);
  if (context !== undefined && context["cluster"] !== name) return "another program";
  if (cluster === undefined && user === undefined) {
    return context === undefined ? "none" : context["user"] === name ? "unknown" : "another program";
  }
  const ca = text(cluster?.["certificate-authority-data"]);
  if (ownCa !== null && ca === btoa(ownCa)) return "this cluster";
  // `kubectl config set-cluster --insecure-skip-tls-verify` removes the CA, and leaves the user's certificate.
  const certificate = parseCertificate(ca || text(user?.["client-certificate-data"]));
  if (certificate === null || !ownIssuer.test(certificate.issuer)) return "another program";
  const own = ownCa === null ? null : parseCertificate(btoa(ownCa));
  return own !== null && certificate.verify(own.publicKey) ? "this cluster" : "another cluster";
}

function parseCertificate(base64: string): X509Certificate | null {
  try {
    return new X509Certificate(atob(base64));
  } catch {
    return null;
  }
}
