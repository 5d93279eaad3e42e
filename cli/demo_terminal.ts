/** Shows the demo's map, account and tour as text, for a talk over ssh. */
import {
  type AccountLine,
  englishOf,
  fillIn,
  type MemberView,
  shortenedTimersNote,
  timerValuesOf,
} from "../addons/dashboard/mod.ts";
import { alignColumns } from "../base/text_table.ts";
import type { Demo } from "../experiments/demo/demo.ts";
import { oneLine } from "../experiments/report/text.ts";
import { poll } from "../platform/async/mod.ts";
import type { Platform } from "../platform/mod.ts";
import { print, redraw, useAlternateScreen } from "./output.ts";

const refreshMs = 250;
const accountLines = 8;
/** The sequence of a key such as Page Down has digits, which would choose a step. */
// deno-lint-ignore no-control-regex -- A terminal begins it with the escape character.
const otherEscapeSequence = /\x1b\[[\d;]*[~A-Za-z]/g;

const podStates = { ready: "", starting: " starting", notReady: " not ready", ending: " ending" };

function headingOf(demo: Demo): string[] {
  const { index, state, steps, conclusion } = demo.tour.view();
  const step = steps[index];
  if (step === undefined) {
    return [`A tour in ${steps.length} steps. Enter: next step; b: back; 1 to 9: that step; q: quit`];
  }
  const text = conclusion.length > 0 ? conclusion.map(englishOf).join(" ") : step.text.en;
  return [`${index + 1}/${steps.length} ${step.title.en} (${state})`, text];
}

function mapOf(demo: Demo): string[] {
  const lost = demo.story.lostNodes();
  const { podRates, stage: { nodes, pods, store, workloads, shortened } } = demo.view();
  const rows = nodes.map(({ name, zone, isNotReady, isCordoned }) => {
    const state = [lost.get(name), isNotReady ? "NotReady" : "Ready", isCordoned && "cordoned"];
    const own = pods.filter(({ node, hasEnded }) => node === name && !hasEnded).map((pod) => {
      const rate = podRates[pod.name] ? ` ${Math.round(podRates[pod.name] ?? 0)}/s` : "";
      return `[${[pod.owner, pod.revision].join(" ").trim()}${podStates[pod.state] || rate}]`;
    });
    return [zone, name, state.filter(Boolean).join(", "), own.join(" ")];
  });
  const counts = workloads.map(({ name, ready, desired, load }) =>
    `${name} ${ready}/${desired}${load ? ` (${load.current}, target ${load.target})` : ""}`
  );
  return [
    ...alignColumns([...rows, ...store.map(rowOfMember)].sort((a, b) => a.join().localeCompare(b.join()))),
    `Ready pods: ${counts.join(", ")}`,
    ...shortened ? [fillIn(shortenedTimersNote, timerValuesOf(shortened.own, shortened.upstream))] : [],
  ];
}

function rowOfMember({ zone, name, state, isCutOff, term, vote, lastIndex }: MemberView): string[] {
  const progress = `term ${term}, ${vote === "" ? "no vote" : `voted for ${vote}`}, log ${lastIndex}`;
  return [zone, name, isCutOff ? `cut off, ${state}` : state, progress];
}

function lineOf(line: AccountLine): string {
  return `${String(line.atSeconds).padStart(4)} s  ${oneLine(englishOf(line))}`;
}

function screenOf(demo: Demo, notes: readonly string[]): string[] {
  const { traffic, account } = demo.view();
  const plots = traffic.map(({ name, plot: { bars } }) => {
    const [ok, failed] = bars.reduce((sum, bar) => [sum[0] + bar[0], sum[1] + bar[1]], [0, 0]);
    // Two bars share a column, so that the plot fits 80 columns.
    const pairs = Map.groupBy(bars, (_, i) => i >> 1).values();
    const marks = pairs.map((pair) =>
      pair.some(([, failed]) => failed > 0) ? "X" : pair.some(([ok]) => ok > 0) ? "_" : " "
    );
    return [name, [...marks].join(""), `${ok} ok, ${failed} failed`];
  });
  const lines = account.slice(-accountLines).map(lineOf);
  return [
    ...headingOf(demo).map(oneLine),
    "",
    ...mapOf(demo),
    "",
    ...alignColumns(plots),
    "",
    ...lines.toReversed(),
    "",
    // A screen that is too tall loses its end, where the notes matter least.
    ...notes,
  ];
}

/** Wraps long lines, and keeps the top of a screen that is too tall. */
function fitted(lines: readonly string[]): string[] {
  const { columns, rows } = Deno.consoleSize();
  const width = Math.max(20, columns - 1);
  const piece = new RegExp(`.{1,${width}}$|.{1,${width - 1}} |.{${width}}`, "gu");
  return lines.flatMap((line) => line.match(piece) ?? "").slice(0, rows > 1 ? rows - 1 : undefined);
}

/** Redraws the screen, or without a terminal prints what is new, until `signal` aborts or the user quits. */
export async function showInTerminal(
  demo: Demo,
  notes: readonly string[],
  signal: AbortSignal,
  platform: Platform,
): Promise<void> {
  using _screen = useAlternateScreen();
  const quit = new AbortController();
  const isRaw = Deno.stdin.isTerminal();
  if (isRaw) Deno.stdin.setRaw(true);
  const write = (bytes: Uint8Array) => {
    const keys = new TextDecoder().decode(bytes).replaceAll("\x1b[D", "b").replaceAll("\x1b[C", " ").replaceAll(
      "\r\n",
      " ",
    ).replace(otherEscapeSequence, "");
    for (const key of keys) {
      const { index } = demo.tour.view();
      // In raw mode Ctrl-C arrives as a key.
      if (key === "q" || key === "\x03") quit.abort();
      else if (key === "b") demo.tour.play(Math.max(0, index - 1));
      else if (/[1-9]/.test(key)) demo.tour.play(Number(key) - 1);
      else if ("\r\n ".includes(key)) demo.tour.play(index + 1);
    }
  };
  const stop = AbortSignal.any([signal, quit.signal]);
  const reading = Deno.stdin.readable.pipeTo(new WritableStream({ write }), { signal: stop, preventCancel: true })
    .catch(() => {});
  let printed = new Map<number, string>();
  let heading = "";
  try {
    await poll(platform, { timeoutMs: Infinity, intervalMs: refreshMs, signal: stop }, () => {
      if (Deno.stdout.isTerminal()) return void redraw(fitted(screenOf(demo, notes)));
      // A line is printed again when it was rewritten, as when more pods have joined it.
      const lines = new Map(demo.view().account.map((line) => [line.id, lineOf(line)]));
      for (const [id, text] of lines) if (printed.get(id) !== text) print(text);
      printed = lines;
      const now = headingOf(demo).map(oneLine).join("\n");
      if (now !== heading) print([heading = now, ...mapOf(demo)].join("\n"));
    }).catch((error) => stop.aborted || Promise.reject(error));
  } finally {
    quit.abort();
    await reading;
    // Ctrl-C must be a signal again while the cluster is removed.
    if (isRaw) Deno.stdin.setRaw(false);
    await Deno.stdin.readable.cancel().catch(() => {});
  }
}
