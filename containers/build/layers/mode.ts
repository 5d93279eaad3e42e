/** Parses `--chmod` values, which are octal or symbolic as in chmod(1). */

export type ModeChange = (mode: number, isDirectory: boolean) => number;

const classBits: Readonly<Record<string, number>> = { u: 0o4700, g: 0o2070, o: 0o1007, a: 0o7777 };
const permissionBits: Readonly<Record<string, number>> = { r: 0o444, w: 0o222, x: 0o111, s: 0o6000, t: 0o1000 };
const shifts: Readonly<Record<string, number>> = { u: 6, g: 3, o: 0 };
const clausePattern = /^([ugoa]*)((?:[-+=](?:[ugo]|[rwxXst]*))+)$/;

export function isOctalMode(text: string): boolean {
  return /^0*[0-7]{1,4}$/.test(text);
}

/** Parses a mode, or returns null if it is invalid. A clause without a class applies to all, as with umask 0. */
export function parseMode(text: string): ModeChange | null {
  if (isOctalMode(text)) return () => parseInt(text, 8);
  const actions: { affected: number; operator: string; letters: string }[] = [];
  for (const clause of text.split(",")) {
    const [, classes, rest = ""] = clausePattern.exec(clause) ?? [];
    if (classes === undefined) return null;
    const affected = [...classes || "a"].reduce((bits, letter) => bits | (classBits[letter] ?? 0), 0);
    for (const [, operator = "", letters = ""] of rest.matchAll(/([-+=])([^-+=]*)/g)) {
      actions.push({ affected, operator, letters });
    }
  }
  return (before, isDirectory) =>
    actions.reduce((mode, { affected, operator, letters }) => {
      const bits = affected & [...letters].reduce((all, letter) => all | bitsOf(letter, mode, isDirectory), 0);
      return operator === "+" ? mode | bits : operator === "-" ? mode & ~bits : mode & ~affected | bits;
    }, before);
}

function bitsOf(letter: string, mode: number, isDirectory: boolean): number {
  if (letter === "X") return isDirectory || (mode & 0o111) !== 0 ? 0o111 : 0;
  return permissionBits[letter] ?? (mode >> (shifts[letter] ?? 0) & 7) * 0o111;
}
