import { errorMessage } from "../../../base/errors.ts";
import { percentDecoded } from "../../../base/percent_encoding.ts";
import type { Archives } from "../../../platform/archives.ts";
import { DiskError, type Http, type HttpClient, NetworkError, type Timers } from "../../../platform/mod.ts";
import { type Digest, digestOf } from "../digest.ts";
import { attemptsPerRequest, downloadStallMs } from "../limits.ts";
import { encodeTarName } from "../tar/writer.ts";
import { ImageError } from "../types.ts";
import { isTransientStatus, retryDelayMs } from "./failures.ts";

export interface FetchDeps {
  readonly http: Http;
  readonly timers: Timers;
  readonly archives: Archives;
  /** The host's trusted CA certificates as PEM. */
  readonly roots: string;
}

export function fileNameFromUrl(url: string): string {
  const path = URL.parse(url)?.pathname ?? "";
  const name = percentDecoded(path).split("/").findLast((part) => part !== "") ?? "";
  return ["", ".", ".."].includes(name) ? "__unnamed__" : name;
}

/** Downloads as Docker's ADD does: named after the URL, mode 0600, mtime from Last-Modified. @throws {ImageError} */
export async function fetchFile(
  { http, timers, archives, roots }: FetchDeps,
  url: string,
  { directory, signal }: { readonly directory: string; readonly signal?: AbortSignal | undefined },
): Promise<Digest> {
  const client = http.client(roots === "" || !url.startsWith("https:") ? {} : { tls: { ca: roots } });
  const tree = archives.openTree(directory);
  try {
    for (let attempt = 1;; attempt++) {
      try {
        return await receive(client, { url, name: encodeTarName(fileNameFromUrl(url)), tree, signal }, {
          timers,
          archives,
        });
      } catch (error) {
        signal?.throwIfAborted();
        if (error instanceof ImageError || error instanceof DiskError) throw error;
        const why = errorMessage(error);
        if (attempt >= attemptsPerRequest) throw new ImageError("unreachable", why, { cause: error });
        await timers.sleep(retryDelayMs(attempt), signal);
      }
    }
  } finally {
    tree.close();
    client.close();
  }
}

async function receive(
  client: HttpClient,
  { url, name, tree, signal }: {
    readonly url: string;
    readonly name: string;
    readonly tree: ReturnType<Archives["openTree"]>;
    readonly signal: AbortSignal | undefined;
  },
  { timers, archives }: Pick<FetchDeps, "timers" | "archives">,
): Promise<Digest> {
  const idleTimeout = new AbortController();
  const abortOnIdle = () =>
    idleTimeout.abort(new NetworkError(`nothing came from ${url} for ${downloadStallMs / 1000} s`));
  let timer = timers.schedule(downloadStallMs, abortOnIdle);
  tree.remove(name);
  const file = tree.makeFile(name);
  const hash = archives.sha256();
  try {
    const combinedSignal = signal === undefined ? idleTimeout.signal : AbortSignal.any([signal, idleTimeout.signal]);
    const response = await client.fetch(url, { signal: combinedSignal });
    if (!response.ok) {
      await response.body?.cancel();
      const status = `${response.status} ${response.statusText}`.trim();
      if (isTransientStatus(response.status)) throw new NetworkError(`${url}: ${status}`);
      throw new ImageError(response.status === 404 ? "notFound" : "failed", `${url}: ${status}`);
    }
    let length = 0;
    for await (const bytes of response.body ?? []) {
      file.write(length, bytes);
      hash.update(bytes);
      length += bytes.length;
      timer.cancel();
      timer = timers.schedule(downloadStallMs, abortOnIdle);
    }
    const seconds = Math.floor(Date.parse(response.headers.get("last-modified") ?? "") / 1000) || 0;
    tree.setAttributes(name, "file", { mode: 0o600, uid: 0, gid: 0, modified: { seconds, nanoseconds: 0 } });
    return digestOf(hash);
  } finally {
    timer.cancel();
    file.close();
  }
}
