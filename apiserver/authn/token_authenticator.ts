import type { User } from "./user.ts";

/** The user of a bearer token, and those of the requested audiences for which it is valid. */
export interface AuthResult {
  readonly user: User;
  readonly audiences: readonly string[];
}

/** The token was recognized but is invalid; the message gives the reason. */
export class TokenError extends Error {
  override readonly name = "TokenError";
}

/**
 * Authenticates a bearer token. Resolves to null if the token is unrecognized or invalid.
 * @param audiences the token must have one of these
 * @throws TokenError, or any error that prevented verification
 */
export type TokenAuthenticator = (token: string, audiences: readonly string[]) => Promise<AuthResult | null>;

/** Limits a type of token that names no audiences to the API server's, so that no other service accepts it. */
export function onlyForAudience(apiAudience: string, authenticate: TokenAuthenticator): TokenAuthenticator {
  return (token, audiences) =>
    audiences.includes(apiAudience) ? authenticate(token, [apiAudience]) : Promise.resolve(null);
}

/** Returns the first success of the authenticators, in order. Without one, it throws the first error, if any. */
export function unionAuthenticator(authenticators: readonly TokenAuthenticator[]): TokenAuthenticator {
  return async (token, audiences) => {
    let failure: unknown;
    for (const authenticate of authenticators) {
      try {
        const authResult = await authenticate(token, audiences);
        if (authResult !== null) return authResult;
      } catch (error) {
        failure ??= error;
      }
    }
    if (failure !== undefined) throw failure;
    return null;
  };
}
