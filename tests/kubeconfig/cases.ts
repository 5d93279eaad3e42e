/** Combines features into cases, and sets up the files and servers of one. */
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import fc from "fast-check";
import type { Json } from "../../api/json_value.ts";
import type { Certificates } from "./certificates.ts";
import { dimensions, type Draft, type Feature, sendList } from "./features.ts";
import { podNames, Servers } from "./servers.ts";

/** The features of a case that are not the ordinary ones, by their names. */
export type Case = ReadonlyMap<string, Feature>;

/** Returns one case for each feature. */
export function singleCases(): Case[] {
  return Object.values(dimensions).flatMap((features) => Object.entries(features).map((entry) => new Map([entry])));
}

/** Returns a case with a feature of most dimensions, of which at most one makes the request fail. */
export function generatedCase(seed: number): Case {
  const names = Object.keys(dimensions);
  const [[failing, picks] = [0, []]] = fc.sample(
    fc.noBias(
      fc.tuple(fc.nat(3 * names.length), fc.array(fc.nat(), { minLength: names.length, maxLength: names.length })),
    ),
    { seed, numRuns: 1 },
  );
  const chosen = new Map<string, Feature>();
  const settled = new Set<string>();
  for (const [i, [dimension, features]] of Object.entries(dimensions).entries()) {
    const fitting = Object.entries(features).filter(([, { cause, fixes = [] }]) =>
      (cause !== undefined) === (i === failing) && !fixes.some((each) => names.indexOf(each) < i)
    );
    const entry = fitting[(picks[i] ?? 0) % fitting.length];
    if (entry === undefined || settled.has(dimension)) continue;
    chosen.set(...entry);
    for (const each of entry[1].fixes ?? []) settled.add(each);
  }
  // The certificate of that feature has no name for a proxy to resolve.
  if (chosen.has("a certificate for addresses only")) {
    for (const name of chosen.keys()) if (name.startsWith("a name that")) chosen.delete(name);
  }
  return chosen;
}

export interface Setting {
  readonly env: Readonly<Record<string, string>>;
  readonly context: string | undefined;
  readonly hasTerminal: boolean;
}

export interface Outcome {
  /** Null if the client printed the names of all pods. */
  readonly failure: string | null;
  /** The last request, the use of the proxy and the plug-in's input, without the ports of this run. */
  readonly seen: { readonly request: Json | null; readonly usedProxy: boolean; readonly execInfo: unknown };
}

/** Gives `client` fresh files and servers. It returns what it printed. */
export async function runCase(
  features: Case,
  certificates: Certificates,
  client: (setting: Setting) => Promise<string>,
): Promise<Outcome> {
  const draft = draftOf(features, certificates);
  const root = await mkdtemp(`${tmpdir()}/sauropod-kubeconfig-`);
  try {
    using servers = new Servers();
    await startServers(draft, servers);
    const directory = `${root}/config`;
    const resolve = (text: string) => text.replaceAll("{directory}", directory);
    const { files, paths, context } = kubeconfigsOf(draft);
    for (const [name, text] of Object.entries({ ...draft.files, ...files })) {
      await mkdir(dirname(`${directory}/${name}`), { recursive: true });
      await writeFile(`${directory}/${name}`, resolve(text), { mode: 0o700 });
    }
    const env = Object.fromEntries(Object.entries(draft.env).map(([name, value]) => [name, resolve(value)]));
    env["KUBECONFIG"] = paths.map((path) => `${directory}/${path}`).join(":");
    const output = await client({ env: { ...env, HOME: root }, context, hasTerminal: draft.hasTerminal });
    const info = await readFile(`${directory}/exec-info`, "utf8").catch(() => "null");
    const execInfo = JSON.parse(info.replace(/(\/\/[^"/]*):\d+/g, "$1"));
    const failure = podNames.every((name) => output.includes(`"${name}"`)) ? null : output;
    return { failure, seen: { request: servers.request, usedProxy: servers.usedProxy, execInfo } };
  } finally {
    await rm(root, { recursive: true });
  }
}

/** Returns what is wrong with our client's outcome, or null. */
export function problemOf(features: Case, { failure, seen }: Outcome): string | null {
  const { cause, isUntrusted } = [...features.values()].find((each) => each.cause !== undefined) ?? {};
  if (cause === undefined) return failure === null ? null : `it failed: ${failure}`;
  if (failure === null) return "it did not fail";
  if (isUntrusted && seen.request !== null) return "it sent a request to a server that it must not trust";
  if (/\n\s+at |secret|p@ss|p%40ss/.test(failure)) return `it printed a stack or a credential: ${failure}`;
  return cause.test(failure) ? null : `its message does not match ${cause}: ${failure}`;
}

function draftOf(features: Case, certificates: Certificates): Draft {
  const draft: Draft = {
    certificates,
    pair: certificates.server,
    ca: certificates.ca.cert,
    host: "127.0.0.1",
    prefix: "",
    isListening: true,
    requiresCertificate: false,
    droppedConnections: 0,
    respond: sendList,
    proxy: null,
    cluster: {},
    user: { token: "t" },
    layout: "one file",
    hasTerminal: false,
    files: {},
    env: {},
  };
  for (const { apply } of features.values()) apply(draft);
  return draft;
}

/** Starts the servers, and writes their addresses into the draft. */
async function startServers(draft: Draft, servers: Servers): Promise<void> {
  const { pair, host, prefix, proxy, cluster, ca } = draft;
  await servers.startApiServer({ ...draft, clientCa: draft.certificates.ca.cert });
  cluster.server = `${pair === null ? "http" : "https"}://${host}:${draft.isListening ? servers.port : 1}${prefix}`;
  if (ca !== "") cluster["certificate-authority-data"] = btoa(ca);
  if (proxy === null) return;
  const { scheme, setting, login = "", given } = proxy;
  // kubectl verifies an HTTPS proxy by the cluster's CA, so it has the server's certificate.
  const port =
    await (scheme === "socks5"
      ? servers.startSocksProxy(login)
      : servers.startHttpProxy(scheme === "https" ? pair : null, login));
  const url = `${scheme}://${given === undefined ? "" : `${given.replace("@", "%40")}@`}127.0.0.1:${port}`;
  if (setting === "proxy-url") cluster[setting] = url;
  else draft.env[setting] = url;
}

function kubeconfigsOf({ cluster, user, layout }: Draft) {
  const text = (fields: Json) => JSON.stringify({ apiVersion: "v1", kind: "Config", ...fields });
  const contexts = [
    { name: "wrong", context: { cluster: "wrong", user: "a" } },
    { name: "right", context: { cluster: "a", ...user && { user: "a" } } },
  ];
  const entries = { clusters: [{ name: "a", cluster }], users: user === null ? null : [{ name: "a", user }] };
  const context = layout === "another context" ? "right" : undefined;
  if (layout !== "several files") {
    const files = { config: text({ ...entries, contexts, "current-context": context ? "wrong" : "right" }) };
    return { files, paths: ["config"], context };
  }
  // The first file that has a name wins, and each file's paths are relative to its own directory.
  const shadowed = {
    clusters: [{ name: "a", cluster: { server: "https://127.0.0.1:1" } }],
    "current-context": "wrong",
  };
  const files = {
    "../first": text({ contexts, "current-context": "right" }),
    "../empty": "",
    second: text(entries),
    "../last": text(shadowed),
  };
  return { files, paths: ["../missing", "../first", "../empty", "second", "../last"], context };
}
