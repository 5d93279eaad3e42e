/** Shows the demo's map, account and tour as text, for a talk over ssh. */
import { englishOf } from "../addons/dashboard/mod.ts";
import { isMirrorPod, isPodReady } from "../api/pods.ts";
import { alignColumns } from "../base/text_table.ts";
import { instancesOf, isReady } from "../cluster/model/mod.ts";
import type { Demo } from "../experiments/demo/demo.ts";
import { lostNodesOf } from "../experiments/driver/node_faults.ts";
import { oneLine } from "../experiments/report/text.ts";
import { poll } from "../platform/async/mod.ts";
import type { Platform } from "../platform/mod.ts";
import { print, redraw } from "./output.ts";

const refreshMs = 250;
const accountLines = 8;

function headingOf(demo: Demo): string[] {
  const { index, state, steps } = demo.tour.view();
  const step = steps[index];
  if (step === undefined) return [`A tour in ${steps.length} steps. Enter: next step; b: back; q: quit`];
  return [`${index + 1}/${steps.length} ${step.title.en} (${state})`, step.text.en];
}

function mapOf({ story: { view }, spec, view: snapshot }: Demo): string[] {
  const [lost, { podRates }] = [lostNodesOf(view.faults, instancesOf(spec)), snapshot()];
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

function screenOf(demo: Demo): string[] {
  const { traffic, account } = demo.view();
  const plots = traffic.map(({ name, ok, failed, seconds }) => [
    name,
    seconds.slice(-40).map(([ok, failed]) => failed > 0 ? "X" : ok > 0 ? "_" : " ").join(""),
    `${ok} ok, ${failed} failed`,
  ]);
  const lines = account.slice(-accountLines).map((line) =>
    `${String(line.atSeconds).padStart(4)} s  ${oneLine(englishOf(line))}`
  );
  return [...headingOf(demo).map(oneLine), "", ...mapOf(demo), "", ...alignColumns(plots), "", ...lines];
}

/** Redraws the screen, or without a terminal prints what is new, until `signal` aborts or the user quits. */
export async function showInTerminal(demo: Demo, signal: AbortSignal, platform: Platform): Promise<void> {
  const quit = new AbortController();
  const isRaw = Deno.stdin.isTerminal();
  if (isRaw) Deno.stdin.setRaw(true);
  const write = (bytes: Uint8Array) => {
    const { index } = demo.tour.view();
    const keys = new TextDecoder().decode(bytes);
    // In raw mode Ctrl-C arrives as a key.
    if (keys.includes("q") || keys.includes("\x03")) quit.abort();
    else if (keys.includes("b") || keys.includes("\x1b[D")) demo.tour.play(Math.max(0, index - 1));
    else if (/[\r\n ]/.test(keys) || keys.includes("\x1b[C")) demo.tour.play(index + 1);
  };
  const stop = AbortSignal.any([signal, quit.signal]);
  const reading = Deno.stdin.readable.pipeTo(new WritableStream({ write }), { signal: stop }).catch(() => {});
  let [printedId, heading] = [0, ""];
  await poll(platform, { timeoutMs: Infinity, intervalMs: refreshMs, signal: stop }, () => {
    if (Deno.stdout.isTerminal()) {
      return void redraw(screenOf(demo).map((line) => line.slice(0, Deno.consoleSize().columns - 1)));
    }
    for (const line of demo.view().account.filter(({ id }) => id > printedId)) {
      print(`${String(line.atSeconds).padStart(4)} s  ${oneLine(englishOf(line))}`);
      printedId = line.id;
    }
    const now = headingOf(demo).map(oneLine).join("\n");
    if (now !== heading) print([heading = now, ...mapOf(demo)].join("\n"));
  }).catch((error) => stop.aborted || Promise.reject(error));
  await reading;
}
