/** Shows the demo's map, account and tour as text, for a talk over ssh. */
import { type AccountLine, englishOf } from "../addons/dashboard/mod.ts";
import { isMirrorPod, isPodReady } from "../api/pods.ts";
import { alignColumns } from "../base/text_table.ts";
import { instancesOf, isReady } from "../cluster/model/mod.ts";
import type { Demo } from "../experiments/demo/demo.ts";
import { lostNodesOf } from "../cluster/host/faults/mod.ts";
import { oneLine } from "../experiments/engine/report/text.ts";
import { poll } from "../platform/async/mod.ts";
import type { Platform } from "../platform/mod.ts";
import { print, redraw, useAlternateScreen } from "./output.ts";

const refreshMs = 250;
const accountLines = 8;

function headingOf(demo: Demo): string[] {
  const { index, state, steps } = demo.tour.view();
  const step = steps[index];
  if (step === undefined) return [`A tour in ${steps.length} steps. Enter: next step; b: back; q: quit`];
  return [`${index + 1}/${steps.length} ${step.title.en} (${state})`, step.text.en];
}

function mapOf({ story: { view }, spec, view: snapshot }: Demo): string[] {
  const lost = lostNodesOf(view.faults, instancesOf(spec));
  const { podRates } = snapshot();
  const pods = view.pods.list().filter((pod) => pod.metadata?.namespace !== "kube-system" && !isMirrorPod(pod));
  const rows = view.nodes.list().map((node) => {
    const name = node.metadata?.name ?? "";
    const state = [lost.get(name), isReady(node) ? "Ready" : "NotReady", node.spec?.unschedulable && "cordoned"];
    const own = pods.filter(({ spec }) => spec?.nodeName === name).map((pod) => {
      const { name = "", deletionTimestamp, labels } = pod.metadata ?? {};
      const rate = podRates[name] ? ` ${Math.round(podRates[name])}/s` : "";
      const mark = deletionTimestamp ? " ending" : isPodReady(pod) ? rate : " not ready";
      const hash = labels?.["pod-template-hash"];
      return `[${hash ? name.replace(new RegExp(`-${RegExp.escape(hash)}-.*`), `:${hash.slice(-3)}`) : name}${mark}]`;
    });
    return [view.zoneOf(name), name, state.filter(Boolean).join(", "), own.sort().join(" ")];
  });
  return alignColumns(rows.sort((a, b) => a.join().localeCompare(b.join())));
}

function lineOf(line: AccountLine): string {
  return `${String(line.atSeconds).padStart(4)} s  ${oneLine(englishOf(line))}`;
}

function screenOf(demo: Demo, notes: readonly string[]): string[] {
  const { traffic, account } = demo.view();
  const plots = traffic.map(({ name, ok, failed, seconds }) => [
    name,
    seconds.slice(-40).map(([ok, failed]) => failed > 0 ? "X" : ok > 0 ? "_" : " ").join(""),
    `${ok} ok, ${failed} failed`,
  ]);
  const lines = account.slice(-accountLines).map(lineOf);
  return [
    ...headingOf(demo).map(oneLine),
    "",
    ...mapOf(demo),
    "",
    ...alignColumns(plots),
    "",
    ...notes,
    "",
    ...lines.toReversed(),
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
    );
    for (const key of keys) {
      const { index } = demo.tour.view();
      // In raw mode Ctrl-C arrives as a key.
      if (key === "q" || key === "\x03") quit.abort();
      else if (key === "b") demo.tour.play(Math.max(0, index - 1));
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
