/** Matches file names against globs in the syntax of Go's `filepath.Match`, extended with .dockerignore's `**`. */

type Token =
  | { readonly kind: "one"; readonly fits: (character: string) => boolean }
  /** Matches any number of characters, but slashes only if `deep` is set. */
  | { readonly kind: "many"; readonly deep: boolean }
  /** The tokens from here up to `next` are optional. */
  | { readonly kind: "maybe"; readonly next: number };

export type Matcher = (path: string) => boolean;

export function hasWildcard(pattern: string): boolean {
  return /[*?[\\]/.test(pattern);
}

/** Compiles a glob, or returns null for an unclosed `[`. @param deep lets `**` match nested directories */
export function compilePattern(pattern: string, { deep }: { readonly deep: boolean }): Matcher | null {
  const tokens: Token[] = [];
  const characters = [...pattern];
  const literal = (wanted: string) => tokens.push({ kind: "one", fits: (character) => character === wanted });
  for (let at = 0; at < characters.length; at++) {
    const character = characters[at] ?? "";
    if (character === "*") {
      const isDeep = deep && characters[at + 1] === "*";
      while (characters[at + 1] === "*") at++;
      if (isDeep && characters[at + 1] === "/") {
        at++;
        tokens.push({ kind: "maybe", next: tokens.length + 3 }, { kind: "many", deep: true });
        literal("/");
      } else tokens.push({ kind: "many", deep: isDeep });
    } else if (character === "?") tokens.push({ kind: "one", fits: (found) => found !== "/" });
    else if (character === "[") {
      const end = endOfClass(characters, at);
      if (end < 0) return null;
      tokens.push({ kind: "one", fits: classOf(characters.slice(at + 1, end)) });
      at = end;
    } else if (character === "\\" && at + 1 < characters.length) literal(characters[++at] ?? "");
    else literal(character);
  }
  return (path) => matches(tokens, path);
}

function endOfClass(characters: readonly string[], start: number): number {
  const first = characters[start + 1] === "^" ? start + 2 : start + 1;
  for (let at = first; at < characters.length; at++) {
    if (characters[at] === "\\") at++;
    else if (characters[at] === "]" && at > first) return at;
  }
  return -1;
}

function classOf(characters: readonly string[]): (character: string) => boolean {
  const isNegated = characters[0] === "^";
  const ranges: [string, string][] = [];
  let at = isNegated ? 1 : 0;
  const next = () => characters[at] === "\\" ? (at += 2, characters[at - 1] ?? "") : characters[at++] ?? "";
  while (at < characters.length) {
    const from = next();
    if (characters[at] === "-" && at + 1 < characters.length) {
      at++;
      ranges.push([from, next()]);
    } else ranges.push([from, from]);
  }
  return (character) => {
    return character !== "/" && ranges.some(([from, to]) => from <= character && character <= to) !== isNegated;
  };
}

/** Matches by NFA simulation, without backtracking, in O(pattern length × path length). */
function matches(tokens: readonly Token[], path: string): boolean {
  let states = new Set<number>();
  const addState = (into: Set<number>, at: number): void => {
    for (let state = at; !into.has(state); state++) {
      into.add(state);
      const token = tokens[state];
      if (token === undefined || token.kind === "one") return;
      if (token.kind === "maybe") addState(into, token.next);
    }
  };
  addState(states, 0);
  for (const character of path) {
    const next = new Set<number>();
    for (const place of states) {
      const token = tokens[place];
      if (token?.kind === "one" && token.fits(character)) addState(next, place + 1);
      if (token?.kind === "many" && (token.deep || character !== "/")) addState(next, place);
    }
    if (next.size === 0) return false;
    states = next;
  }
  return states.has(tokens.length);
}
