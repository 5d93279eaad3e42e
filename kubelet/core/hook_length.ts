/** Reads from a container's manifest how long its preStop hook lasts, since a simulated pod runs no command. */
import type { Container } from "../../api/gen/types.ts";

export interface HookLength {
  readonly ms: number;
  /** Whether the hook does something of unknown length or effect, so that a report must state what is assumed. */
  readonly isAssumed: boolean;
}

/** A hook without a sleep is taken to last this long, and so is a sleep whose argument cannot be read. */
const unknown: HookLength = { ms: 1_000, isAssumed: true };
const otherWork: HookLength = { ms: 0, isAssumed: true };
const instant: HookLength = { ms: 0, isAssumed: false };
const unitsMs: Readonly<Record<string, number>> = { m: 60_000, h: 3_600_000, d: 86_400_000 };
/** Scripts within scripts are read to this depth. */
const depthMax = 3;
/** A longer value is no duration. It is not expanded, so that a script cannot grow. */
const valueLengthMax = 32;

/** A token is a comment, the operator of a redirection, a control operator, or a word with its quotes. */
const tokenPattern = /#.*|\d?[<>]+&?|&&|\|\||[;&|()`\n]|(?:[^\s;&|()`<>'"\\]|\\.|'[^']*'|"[^"]*")+/g;

/** A variable whose value the manifest does not show is undefined. */
type Variables = Map<string, string | undefined>;

/** Returns the length of a container's preStop hook, which is 0 if it has none. */
export function preStopLength({ lifecycle, env }: Pick<Container, "lifecycle" | "env">): HookLength {
  const hook = lifecycle?.preStop;
  if (!hook) return instant;
  if (hook.sleep) return { ms: hook.sleep.seconds * 1_000, isAssumed: false };
  const command = hook.exec?.command ?? [];
  if (!command.some((word) => /\bsleep\b/.test(word))) return unknown;
  const length = commandLength(command, new Map(env?.map(({ name, value }) => [name, value])), 0);
  return length.isAssumed && length.ms === 0 ? unknown : length;
}

function sum(parts: readonly HookLength[]): HookLength {
  return { ms: parts.reduce((total, { ms }) => total + ms, 0), isAssumed: parts.some((each) => each.isAssumed) };
}

function operandLength(word: string): HookLength | undefined {
  const [, number, unit = ""] = /^(\d{1,9}(?:\.\d*)?|\.\d+)([smhd]?)$/.exec(word.trim()) ?? [];
  return number ? { ms: Math.round(Number(number) * (unitsMs[unit] ?? 1_000)), isAssumed: false } : undefined;
}

function commandLength(words: readonly string[], variables: Variables, depth: number): HookLength {
  const names = words.map((word) => /\s/.test(word) ? word : word.slice(word.lastIndexOf("/") + 1));
  const [program = ":"] = names;
  if (/^(:|true|echo|printf|set)$/.test(program)) return instant;
  // No program has a whole command as its name, and only a shell understands variables and operators.
  const lacksShell = depth === 0 && program === "sleep" && words.some((word) => /[$&;|]/.test(word));
  if (lacksShell || /^[\w/]*sleep\s/.test(program)) return instant;
  const ofScript = (text: string) => depth < depthMax ? scriptLength(text, variables, depth + 1) : otherWork;
  if (/^(ba|a|da|z)?sh$/.test(program) && /^-[a-z]*c[a-z]*$/.test(words[1] ?? "")) return ofScript(words[2] ?? "");
  // Another program, such as `env` or `su`, is taken to run a sleep or a script that it is given.
  const at = names.indexOf("sleep");
  if (at < 0) return sum([otherWork, ...words.filter((word) => /\bsleep\s/.test(word)).map(ofScript)]);
  const [first = unknown, ...others] = words.slice(at + 1).map(operandLength);
  return sum([at === 0 ? instant : otherWork, first, ...others.map((each) => each ?? otherWork)]);
}

/** Removes a word's quotes, and expands the variables that are known. */
function expandWord(word: string, variables: Variables): string {
  const expand = (text: string) =>
    text.replace(/\$(\w+)|\$\{(\w+)(?::?-[\w.]*)?\}/g, (whole, bare?: string, braced?: string) => {
      const value = variables.get(bare ?? braced ?? "");
      return value && value.length <= valueLengthMax && !/\s/.test(value) ? value : whole;
    });
  return word.replace(
    /'([^']*)'|"([^"]*)"|[^'"]+/g,
    (bare, single?: string, double?: string) => single ?? expand(double ?? bare),
  );
}

function scriptLength(script: string, variables: Variables, depth: number): HookLength {
  // A quote that belongs to no token is not closed, so the shell may refuse the script.
  const parts: HookLength[] = /["']/.test(script.replace(tokenPattern, "")) ? [otherWork] : [];
  let words: string[] = [];
  let isSequence = true;
  let isRedirected = false;
  for (const [token] of `${script.replaceAll("\\\n", "")}\n`.matchAll(tokenPattern)) {
    if (token.startsWith("#")) continue;
    if (/^[;&|()`\n]/.test(token)) {
      if (!/^(;|&&|\n)$/.test(token) || /^(if|case|for|while|until)$/.test(words[0] ?? "")) isSequence = false;
      const [, name, value] = /^(?:export )?(\w+)=(\S*)$/.exec(words.join(" ")) ?? [];
      if (name === undefined) parts.push(commandLength(words, variables, depth));
      else {
        variables.set(name, value);
        // The scope of a variable in an inner shell is not followed.
        if (depth > 1) parts.push(otherWork);
      }
      // A hook ends with its container.
      if (isSequence && /^kill (-(s )?(SIG)?(TERM|INT|QUIT|15) )?1$/.test(words.join(" "))) break;
      words = [];
    } else if (/^\d?[<>]/.test(token)) isRedirected = true;
    else if (isRedirected) {
      isRedirected = false;
      // A probe or the server may watch the file.
      if (!/^(\d|\/dev\/(null|std\w+)|\/proc\/\w+\/fd\/\d)$/.test(token)) parts.push(otherWork);
    } else words.push(expandWord(token, variables));
  }
  // The sleeps of branches and background jobs do not add up, so the longest stands for them all.
  return isSequence ? sum(parts) : { ms: parts.reduce((most, { ms }) => Math.max(most, ms), 0), isAssumed: true };
}
