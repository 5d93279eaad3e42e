import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import { asRecord, text as textOf } from "../../../base/json.ts";
import { raceTimeout } from "../../../platform/async/mod.ts";
import { DiskError, type Platform } from "../../../platform/mod.ts";
import { decodeUserFile, parseJsonRecord } from "../documents.ts";
import { credentialHelperTimeoutMs } from "../limits.ts";
import { ImageError, type RegistryCredentials } from "../types.ts";

/** Locates the registry logins saved by Docker, Podman and Skopeo. */
export interface DockerConfig {
  /** The configuration file, usually `~/.docker/config.json`. */
  readonly path: string;
  readonly env: Readonly<Record<string, string>>;
}

/** The fields of an entry of `auths` that are read. */
export const authFields: readonly string[] = ["auth", "username", "password", "identitytoken"];

/** Returns the value for a registry. As in Docker, a key may be a URL, and the bare host name comes first. */
function entryFor(table: unknown, registry: string): unknown {
  const hosts = registry === "docker.io" ? [registry, "index.docker.io", "registry-1.docker.io"] : [registry];
  // A path without a scheme is Podman's key for the repositories below it, and not for the whole registry.
  const hostOf = (key: string) => /^https?:\/\/([^/]*)/.exec(key)?.[1] ?? key.replace(/\/(v[12]\/?)?$/, "");
  const entries = Object.entries(asRecord(table)).filter(([key]) => hosts.includes(hostOf(key)));
  return (entries.find(([key]) => key === registry) ?? entries[0])?.[1];
}

type Deps = Pick<Platform, "disk" | "processes" | "timers">;

/**
 * Returns the user's saved credentials, or null if there are none that can be read.
 * @param note receives warnings, which matter only if the registry then denies access
 */
export async function savedCredentials(
  parts: Deps,
  { path, env }: DockerConfig,
  registry: string,
  note: (text: string) => void,
): Promise<RegistryCredentials | null> {
  let config: Readonly<Record<string, unknown>>;
  try {
    const text = await parts.disk.stat(path) === null ? "" : decodeUserFile(await parts.disk.readFile(path), path);
    if (text.trim() === "") return null;
    config = parseJsonRecord(text, path);
  } catch (error) {
    if (!(error instanceof DiskError || error instanceof ImageError)) throw error;
    note(error.message);
    return null;
  }
  if (Object.keys(asRecord(config.HttpHeaders)).length > 0) note(`${path}: HttpHeaders is ignored`);
  const helper = textOf(entryFor(config.credHelpers, registry)) || textOf(config.credsStore);
  if (/^[A-Za-z0-9_.-]+$/.test(helper)) {
    const program = `docker-credential-${helper}`;
    const found = await runCredentialHelper(parts, program, env, registry).catch((error) => {
      note(`${program}: ${errorMessage(error)}`);
      return null;
    });
    if (found !== null) return found;
  } else if (helper !== "") note(`${path}: ${JSON.stringify(helper)} is not the name of a credential helper`);
  for (const key of Object.keys(asRecord(config.auths))) {
    if (key.startsWith(`${registry}/`) && entryFor({ [key]: true }, registry) === undefined) {
      note(`${path}: the login for ${key} is ignored: save it for ${registry}`);
    }
  }
  const entry = asRecord(entryFor(config.auths, registry));
  const credentials = parseAuthEntry(entry);
  // Docker keeps `email` and `serveraddress`, but makes no use of them either.
  const unused = Object.keys(entry).filter((field) =>
    entry[field] !== "" && !["email", "serveraddress", ...credentials === null ? [] : authFields].includes(field)
  );
  if (unused.length > 0) note(`${path}: cannot use ${unused.join(", ")} of the login for ${registry}`);
  return credentials;
}

/** Parses an entry of `auths`, whose `auth` field is `username:password` in base64. */
export function parseAuthEntry(entry: Readonly<Record<string, unknown>>): RegistryCredentials | null {
  let username = textOf(entry.username);
  let password = textOf(entry.password);
  if (textOf(entry.auth) !== "") {
    try {
      const text = fromUtf8(Uint8Array.fromBase64(textOf(entry.auth)));
      const colon = text.indexOf(":");
      if (colon > 0) {
        username = text.slice(0, colon);
        password = text.slice(colon + 1).replace(/\0+$/, "");
      }
    } catch {
      return null;
    }
  }
  const identityToken = textOf(entry.identitytoken);
  if (identityToken !== "") return { username, password, identityToken };
  return username === "" ? null : { username, password };
}

/** Runs a Docker credential helper: the server name goes to stdin and JSON comes back. @throws if it fails */
async function runCredentialHelper(
  { processes, timers }: Deps,
  program: string,
  env: Readonly<Record<string, string>>,
  registry: string,
): Promise<RegistryCredentials> {
  const child = processes.spawn(program, { args: ["get"], env, cwd: "/", stdin: "piped" });
  const writer = child.stdin?.getWriter();
  // Write errors are ignored: a helper that exits without reading stdin reports the reason in its output.
  void writer?.write(utf8(registry === "docker.io" ? "https://index.docker.io/v1/" : registry))
    .then(() => writer.close()).catch(() => {});
  const ended = Promise.all([new Response(child.stdout).text(), new Response(child.stderr).text(), child.exited]);
  const [output, errors, { code }] = await raceTimeout(timers, credentialHelperTimeoutMs, ended, () => {
    child.kill("SIGKILL");
    throw new Error(`no answer within ${credentialHelperTimeoutMs / 1000} s`);
  });
  if (code !== 0) throw new Error(`${output} ${errors}`.trim().split("\n")[0]?.slice(0, 200) || `exit code ${code}`);
  const answer = parseJsonRecord(output, "its answer");
  const username = textOf(answer.Username);
  const password = textOf(answer.Secret);
  return username === "<token>" ? { username: "", password: "", identityToken: password } : { username, password };
}
