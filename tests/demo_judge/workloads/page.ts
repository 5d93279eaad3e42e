/** Types sequences into the terminal of the page's cluster. */
import assert from "node:assert/strict";
import { Terminal } from "../../../experiments/demo/console/mod.ts";
import { readSitePlan } from "../../../experiments/demo/site.ts";
import { DemoSession } from "../../../experiments/demo/virtual/session.ts";
import { answerOf, type Answers, isSteady, type Output, podStatesOf } from "./answers.ts";
import { clientsCommand, type Sequence } from "./sequence.ts";

export interface PageRound extends Answers {
  /** The page's warning about the workload, after which nothing more is compared. */
  readonly warning: string | undefined;
}

/** This stands for the answer to a question that the page has refused. */
export const refused = "not modelled";

const warningLine = /.*(not modelled|not available in this console).*/;
const settleMs = 100_000;

export async function playOnPage(sequences: readonly Sequence[]): Promise<PageRound[][]> {
  const plan = await readSitePlan({ file: undefined, tour: undefined, workers: 3 }, () => {});
  const actions = [{ kind: "command", line: clientsCommand, atMs: 1 }] as const;
  const session = await DemoSession.start({ ...plan, objects: [], traffic: [] }, { seed: 1, step: -1, actions });
  await session.advance(20_000);
  assert.equal(session.terminal[0]?.exitCode, 0, session.terminal[0]?.output ?? "");
  const { subject, story: { view }, model } = session;

  async function type(line: string): Promise<Output & { readonly warning: string | undefined }> {
    const printed = { stdout: "", stderr: "" };
    const code = await new Terminal({ subject, view, model }, new Map())
      .run(line, { signal: new AbortController().signal, write: (text, stream) => printed[stream] += text });
    return { code, stdout: printed.stdout, warning: warningLine.exec(printed.stderr + printed.stdout)?.[0] };
  }

  async function play({ namespace, rounds }: Sequence): Promise<PageRound[]> {
    const played: PageRound[] = [];
    for (const round of rounds) {
      const change = await type(round.change);
      await subject.platform.timers.sleep(settleMs);
      const { stdout } = await type(`kubectl -n ${namespace} get pods -o json`);
      const pods = podStatesOf(stdout);
      const questions: string[] = [];
      for (const line of isSteady(pods) ? round.questions : []) {
        const output = await type(line);
        questions.push(output.warning === undefined ? answerOf(output) : refused);
      }
      const [mark] = view.pods.list().filter((pod) => pod.metadata?.namespace === namespace)
        .flatMap((pod) => model.notModelled(pod));
      const warning = change.warning ?? mark;
      played.push({ change: answerOf(change), pods, questions, warning });
      if (warning !== undefined) break;
    }
    return played;
  }

  return await subject.drive(() => Promise.all(sequences.map(play)));
}

/** Returns the differences between the page's answers and those of real containers. */
export function differencesOf(page: PageRound, live: Answers, questions: readonly string[]): string[] {
  const pairs = [
    ["the change", page.change, live.change],
    ["the pods", page.pods.join("; "), live.pods.join("; ")],
    ...live.questions.map((answer, i) => [questions[i], page.questions[i], answer]),
  ];
  return pairs.filter(([, own, real]) => own !== real && own !== refused)
    .map(([what, own, real]) => `${what}\n    page ${JSON.stringify(own)}\n    live ${JSON.stringify(real)}`);
}
