/** A unified diff by Ratcliff/Obershelp, as in Kubernetes's messages. Myers's algorithm would give different hunks. */

const contextLines = 3;

/** `a[aStart..aEnd)` and `b[bStart..bEnd)`. */
interface Span {
  readonly aStart: number;
  readonly aEnd: number;
  readonly bStart: number;
  readonly bEnd: number;
}

export function unifiedDiff(a: readonly string[], b: readonly string[]): string {
  const hunks: Span[][] = [];
  for (const change of changesOf(a, b)) {
    const last = hunks.at(-1);
    if (last !== undefined && change.aStart - (last.at(-1)?.aEnd ?? 0) <= 2 * contextLines) last.push(change);
    else hunks.push([change]);
  }
  return hunks.map((changes) => hunkText(a, b, changes)).join("");
}

function hunkText(a: readonly string[], b: readonly string[], changes: readonly Span[]): string {
  const [first] = changes;
  if (first === undefined) return "";
  const before = Math.min(contextLines, first.aStart);
  const lines: string[] = [];
  const add = (mark: string, texts: readonly string[]) => lines.push(...texts.map((text) => mark + text));
  let at = first.aStart - before;
  for (const { aStart, aEnd, bStart, bEnd } of changes) {
    add(" ", a.slice(at, aStart));
    add("-", a.slice(aStart, aEnd));
    add("+", b.slice(bStart, bEnd));
    at = aEnd;
  }
  add(" ", a.slice(at, at + contextLines));
  const range = (start: number, otherMark: string) => {
    const length = lines.filter((line) => !line.startsWith(otherMark)).length;
    return length === 1 ? `${start + 1}` : `${length === 0 ? start : start + 1},${length}`;
  };
  return `@@ -${range(first.aStart - before, "+")} +${range(first.bStart - before, "-")} @@\n${lines.join("\n")}\n`;
}

function changesOf(a: readonly string[], b: readonly string[]): Span[] {
  const positions = Map.groupBy(b.keys(), (j) => b[j]);
  // In long inputs, very frequent lines are not used to start a match.
  const popularThreshold = b.length < 200 ? Infinity : Math.floor(b.length / 100) + 1;
  for (const [line, found] of positions) if (found.length > popularThreshold) positions.delete(line);
  const changes: Span[] = [];
  const pendingSpans: Span[] = [{ aStart: 0, aEnd: a.length, bStart: 0, bEnd: b.length }];
  for (let span = pendingSpans.pop(); span !== undefined; span = pendingSpans.pop()) {
    const run = longestRun(a, b, positions, span);
    if (run.aEnd > run.aStart) {
      pendingSpans.push({ ...span, aStart: run.aEnd, bStart: run.bEnd }, {
        ...span,
        aEnd: run.aStart,
        bEnd: run.bStart,
      });
    } else if (span.aEnd > span.aStart || span.bEnd > span.bStart) changes.push(span);
  }
  return changes;
}

function longestRun(
  a: readonly string[],
  b: readonly string[],
  positions: ReadonlyMap<string | undefined, readonly number[]>,
  { aStart, aEnd, bStart, bEnd }: Span,
): Span {
  let i = aStart;
  let j = bStart;
  let size = 0;
  /** The length of the run that ends at the previous line of `a` and at this line of `b`. */
  let lengths = new Map<number, number>();
  for (let inA = aStart; inA < aEnd; inA++) {
    const next = new Map<number, number>();
    for (const inB of positions.get(a[inA]) ?? []) {
      if (inB < bStart || inB >= bEnd) continue;
      const length = (lengths.get(inB - 1) ?? 0) + 1;
      next.set(inB, length);
      if (length > size) {
        i = inA - length + 1;
        j = inB - length + 1;
        size = length;
      }
    }
    lengths = next;
  }
  while (i > aStart && j > bStart && a[i - 1] === b[j - 1]) {
    i--;
    j--;
    size++;
  }
  while (i + size < aEnd && j + size < bEnd && a[i + size] === b[j + size]) size++;
  return { aStart: i, aEnd: i + size, bStart: j, bEnd: j + size };
}
