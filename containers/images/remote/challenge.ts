/** A WWW-Authenticate challenge: see RFC 9110, section 11.6.1, and the distribution token specification. */
export interface Challenge {
  /** The scheme in lower case, such as `bearer` or `basic`. */
  readonly scheme: string;
  /** The parameters by lower-case name, such as `realm`, `service` and `scope`. */
  readonly parameters: ReadonlyMap<string, string>;
}

const token = "[!#$%&'*+.^_`|~0-9A-Za-z-]+";
const parameter = new RegExp(`\\s*(${token})\\s*=\\s*(?:"((?:[^"\\\\]|\\\\.)*)"|(${token}))\\s*(?:,|$)`, "y");
const scheme = new RegExp(`\\s*,?\\s*(${token})(?:\\s+|\\s*(?:,|$))`, "y");

/** Parses the challenges in a WWW-Authenticate header, stopping at the first malformed one. */
export function parseChallenges(header: string): Challenge[] {
  const challenges: Challenge[] = [];
  for (let at = 0; at < header.length;) {
    scheme.lastIndex = at;
    const name = scheme.exec(header)?.[1];
    if (name === undefined) break;
    at = scheme.lastIndex;
    const parameters = new Map<string, string>();
    for (;;) {
      parameter.lastIndex = at;
      const match = parameter.exec(header);
      if (match === null) break;
      at = parameter.lastIndex;
      parameters.set((match[1] ?? "").toLowerCase(), match[2]?.replaceAll(/\\(.)/g, "$1") ?? match[3] ?? "");
    }
    challenges.push({ scheme: name.toLowerCase(), parameters });
  }
  return challenges;
}
