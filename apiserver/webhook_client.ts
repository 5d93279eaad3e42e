import { abortAfter, readUpTo } from "../platform/async/mod.ts";
import { errorMessage } from "../base/errors.ts";
import { decodeBase64 } from "../base/base64.ts";
import { parseWithBigints } from "../api/codec/json.ts";
import { parseYaml, YamlSyntaxError } from "../api/codec/yaml.ts";
import { isRecord } from "../api/json_value.ts";
import { fromUtf8 } from "../base/bytes.ts";
import { limits } from "./limits.ts";
import type { PostHttps, Timers } from "../platform/mod.ts";
import { pickServiceEndpoint, type ServiceLookup } from "./service_address.ts";

/** The client config fields common to admission and conversion webhooks. */
export interface WebhookTarget {
  readonly url?: string;
  readonly service?: {
    readonly name: string;
    readonly namespace: string;
    readonly port?: number;
    readonly path?: string;
  };
  /** The base64-encoded PEM roots. If set, no other roots are trusted. */
  readonly caBundle?: string;
}

export interface WebhookCaller extends ServiceLookup {
  /** If undefined, webhook calls fail. */
  readonly postHttps: PostHttps | undefined;
  readonly timers: Timers;
}

/** A webhook gave no valid response. The message follows the format of Go's HTTP client. */
export class UnreachableError extends Error {
  override readonly name = "UnreachableError";
}

/** A Service is dialed at an endpoint, with its DNS name as TLS server name. @throws UnreachableError */
export async function postToWebhook(
  caller: WebhookCaller,
  place: WebhookTarget,
  body: string,
  seconds: number,
): Promise<unknown> {
  const { service, caBundle } = place;
  const base = service === undefined
    ? place.url ?? ""
    : `https://${service.name}.${service.namespace}.svc:${service.port ?? 443}${service.path ?? ""}`;
  const url = `${withCleanPath(base)}${base.includes("?") ? "&" : "?"}timeout=${seconds}s`;
  const fail = (why: string) => new UnreachableError(`Post ${JSON.stringify(url)}: ${why}`);
  if (caller.postHttps === undefined) throw fail("this server has no network");
  const via = service === undefined ? undefined : pickServiceEndpoint(caller, service);
  if (via === null) throw fail(`no endpoints available for service ${JSON.stringify(service?.name ?? "")}`);
  const ca = caBundle === undefined ? undefined : decodeBase64(caBundle);
  using deadline = abortAfter(caller.timers, seconds * 1000);
  try {
    const response = await caller.postHttps({
      url,
      body,
      signal: deadline.signal,
      ...(ca === undefined ? {} : { ca: fromUtf8(ca) }),
      ...(via === undefined ? {} : { via }),
    });
    const answer = await readBounded(response);
    // client-go takes the codes from 200 to 206 for success.
    if (response.status < 200 || response.status > 206) {
      throw new UnreachableError(`the server answered with ${response.status}`);
    }
    return parseResponse(answer);
  } catch (error) {
    if (error instanceof UnreachableError) throw error;
    if (deadline.signal.aborted) throw fail("context deadline exceeded");
    const isMalformed = error instanceof SyntaxError || error instanceof YamlSyntaxError;
    throw isMalformed ? new UnreachableError("the response is not JSON") : fail(errorMessage(error));
  }
}

/** As upstream, the content decides between JSON and YAML, and the Content-Type is ignored. */
function parseResponse(text: string): unknown {
  const yaml = /^\s*\{/.test(text) ? undefined : parseYaml(text).value;
  return isRecord(yaml) ? yaml : parseWithBigints(text);
}

/** Collapses repeated slashes like Go's client. envtest writes `https://host//path`, which would be redirected. */
function withCleanPath(url: string): string {
  return url.replace(
    /^(https?:\/\/[^/?]*)(\/[^?]*)/,
    (_, origin: string, path: string) => `${origin}/${path.split("/").filter((it) => it !== "").join("/")}`,
  );
}

async function readBounded(response: Response): Promise<string> {
  const body = await readUpTo(response.body, limits.webhookAnswerBytes);
  if (body === null) throw new UnreachableError("the response is too large");
  return new TextDecoder().decode(body);
}
