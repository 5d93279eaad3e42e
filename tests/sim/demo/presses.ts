/** Presses the demo's buttons at random, and checks each sentence and each countdown against the cluster. */
import { type AccountLine, type Countdown, englishOf } from "../../../addons/dashboard/mod.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import type { SitePlan } from "../../../experiments/demo/plan.ts";
import { DemoSession } from "../../../experiments/demo/virtual/session.ts";
import { pick } from "../../kit/random.ts";
import { type Evidence, isTrue, linesOutOfOrder, type Request } from "./verdicts.ts";
import { Witness } from "./witness.ts";

export interface Outcome {
  readonly sentenceCount: number;
  readonly falsehoods: readonly string[];
  readonly account: readonly string[];
}

const pressCount = 6;
/** The pauses fall before an election, after one, and after the grace period. One sequence in five also waits for eviction. */
const pausesMs = [200, 1_000, 3_000, 10_000, 20_000, 65_000];
const evictionPauseMs = 370_000;
const lookMs = 250;
/** The node controller checks every five seconds, and two nodes may run out one after the other. */
const overdueMs = 16_000;

function randomCommand(random: Prng): string {
  const index = random.int(3);
  const node = `worker-${index + 1}`;
  const target = pick(random, [node, `zone=zone-${"abc"[index]}`]);
  return pick(random, [
    `sauropod chaos kill ${target}`,
    `sauropod chaos kill ${target}`,
    `sauropod chaos partition ${target}`,
    `sauropod chaos partition ${target}`,
    `sauropod chaos heal ${target}`,
    `sauropod chaos heal ${target}`,
    `kubectl drain ${node} --ignore-daemonsets --delete-emptydir-data`,
    `kubectl uncordon ${node}`,
  ]);
}

export async function pressAtRandom(plan: SitePlan, seed: number): Promise<Outcome> {
  const random = prng(seed);
  const step = random.int(2) === 0 ? -1 : random.int(plan.steps.length);
  const requests: Request[] = [];
  const nowMs = () => session.subject.platform.clock.monotonic();
  // The first press replaces this action, which only asks for the full simulation.
  const actions = [{ kind: "command", line: "chaos kill leader", atMs: Infinity }] as const;
  const session: DemoSession = await DemoSession.start(plan, { seed, step, actions }, {
    event() {},
    requests(name, rows) {
      const traffic = name === "api" ? "Kubernetes API" : name.replace("service/", "");
      for (const { error } of rows) requests.push({ traffic, countedAtMs: nowMs(), isOk: error === "" });
    },
  });
  const witness = new Witness(session.subject);
  const said: (Pick<Evidence, "atMs" | "lastSummaryAtMs"> & { readonly line: AccountLine })[] = [];
  const falsehoods: string[] = [];
  let known = new Set<AccountLine>();
  let countdowns: readonly Countdown[] = [];
  let runningAtMs = 0;
  const summaryTimes = [nowMs()];

  function checkCountdown({ sentence, values, actor }: AccountLine): void {
    const until = sentence === "notReadyAfter" ? "NotReady" : actor === "taints" ? "eviction" : undefined;
    const own = countdowns.filter((each) => each.until === until && (until === "eviction" || each.node === values[0]));
    // Several nodes may count down to an eviction, and the line does not name the node.
    if (own.length > 0 && own.every(({ leftMs }) => leftMs > 2_000)) {
      falsehoods.push(`${until} came while its countdown had ${own[0]?.leftMs} ms left`);
    }
  }

  function look(): boolean {
    const { lines } = session.story.narrator;
    if (known.has(lines.at(-1) as AccountLine) && lines.every((line) => known.has(line))) return false;
    for (const line of lines.filter((each) => !known.has(each))) {
      const lastSummaryAtMs = summaryTimes.findLast((atMs) => atMs < nowMs()) ?? 0;
      if (!said.some((each) => each.line.id === line.id)) checkCountdown(line);
      said.push({ line, atMs: nowMs(), lastSummaryAtMs });
      if (line.isSummary) summaryTimes.push(nowMs());
    }
    known = new Set(lines);
    return false;
  }

  async function wait(ms: number): Promise<void> {
    let last = session.story.narrator.lines;
    const lookIfChanged = () => last !== (last = session.story.narrator.lines) && look();
    for (const untilMs = session.atMs + ms; session.atMs < untilMs;) {
      await session.advance(Math.min(untilMs, session.atMs + lookMs), lookIfChanged);
      countdowns = session.story.stage().countdowns;
      if (!countdowns.some(({ leftMs }) => leftMs === 0)) runningAtMs = nowMs();
      else if (nowMs() - runningAtMs > overdueMs) {
        falsehoods.push(`${(nowMs() / 1_000).toFixed(1)} s: a countdown has stood at 0 for ${overdueMs} ms`);
        runningAtMs = nowMs();
      }
    }
  }

  await wait(1_000);
  // A rolling update has pod events in quick succession.
  if (seed % 2 === 1) {
    session.add({ kind: "command", line: "kubectl rollout restart deployment/api" });
    await wait(6_000);
  }
  const longPress = random.int(5 * pressCount);
  for (let i = 0; i < pressCount; i++) {
    session.add({ kind: "command", line: randomCommand(random) });
    await wait(i === longPress ? evictionPauseMs : pausesMs[random.int(pausesMs.length)] ?? 0);
  }
  session.add({ kind: "command", line: "sauropod chaos heal" });
  await wait(30_000);
  // The witness needs some time to see what the last lines tell of.
  await session.advance(session.atMs + 15_000);
  const textOf = ({ line, atMs }: typeof said[number]) => `${(atMs / 1_000).toFixed(1)} s: ${englishOf(line)}`;
  falsehoods.push(...said.filter((each) => !isTrue(each.line, { ...each, witness, requests })).map(textOf));
  falsehoods.push(...linesOutOfOrder(said).map((line) => `out of order: ${englishOf(line)}`));
  const account = [...new Map(said.map((each) => [each.line.id, textOf(each)])).values()];
  return { sentenceCount: account.length, falsehoods, account };
}
