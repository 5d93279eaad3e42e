import { fromUtf8 } from "../../base/bytes.ts";
import { abortAfter, readUpTo } from "../../platform/async/mod.ts";
import type { Timers } from "../../platform/mod.ts";
import { limits } from "../limits.ts";
import { TokenError } from "./token_authenticator.ts";

/** Reads an OIDC issuer's or token webhook's body, bounded in time and size. @throws TokenError, or `ask`'s error */
export async function fetchText(
  what: string,
  timers: Timers,
  ask: (signal: AbortSignal) => Promise<Response>,
): Promise<string> {
  using deadline = abortAfter(timers, limits.issuerAnswerMs, () => new TokenError(`${what} does not answer`));
  const response = await ask(deadline.signal);
  const body = await readUpTo(response.body, limits.issuerAnswerBytes);
  if (body === null) throw new TokenError(`${what} answers too much`);
  if (!response.ok) throw new TokenError(`${what} answers ${response.status}`);
  return fromUtf8(body);
}

/** Parses the result of {@linkcode fetchText}. */
export async function fetchJson(
  what: string,
  timers: Timers,
  ask: (signal: AbortSignal) => Promise<Response>,
): Promise<unknown> {
  try {
    return JSON.parse(await fetchText(what, timers, ask));
  } catch (error) {
    throw error instanceof SyntaxError ? new TokenError(`${what} does not answer with JSON`) : error;
  }
}
