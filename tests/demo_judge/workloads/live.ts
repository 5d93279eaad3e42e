/** Types sequences into bash, with the real kubectl and a cluster of real containers. */
import { setTimeout as sleep } from "node:timers/promises";
import { findKubectl, type Ran, run, succeeded, type TestHome } from "../../e2e/harness.ts";
import { answerOf, type Answers, isSteady, podStatesOf } from "./answers.ts";
import { buildImages } from "./images.ts";
import { differencesOf, type PageRound } from "./page.ts";
import { clientsCommand, type Sequence } from "./sequence.ts";

/** A generated probe has failed often enough by then, so that a pod which still looks healthy is healthy. */
const settleMs = 25_000;
/** The cluster has this much longer to arrive at the page's answers. */
const patienceMs = 80_000;

function type(home: TestHome, line: string): Promise<Ran> {
  const env = { ...home.env, LC_ALL: "C.UTF-8", PATH: `${home.home}:/usr/bin:/bin` };
  return run("bash", ["-c", line], { env, timeoutMs: 180_000 });
}

export async function startLiveCluster(home: TestHome): Promise<void> {
  const kubectl = succeeded(await run("sh", ["-c", 'command -v "$0"', await findKubectl()])).trim();
  await Deno.symlink(kubectl, `${home.home}/kubectl`);
  await buildImages(home);
  await home.clusterOk(
    "up",
    "--control-planes",
    "1",
    "--workers",
    "1",
    "--runtime",
    "container",
    "--timers",
    "upstream",
  );
  // This network has no other DNS server, so a forwarded query for an unknown name would time out.
  succeeded(
    await type(
      home,
      "kubectl -n kube-system get configmap coredns -o yaml | sed '/ forward /,/}/d' | kubectl replace -f -",
    ),
  );
  await home.ok("-n", "kube-system", "rollout", "status", "deployment/coredns");
  succeeded(await type(home, clientsCommand));
}

/** Plays the rounds about which the page has not warned, up to the first that differs. */
export async function playLive(
  home: TestHome,
  { namespace, rounds }: Sequence,
  page: readonly PageRound[],
): Promise<Answers[]> {
  const played: Answers[] = [];
  for (const [index, round] of rounds.entries()) {
    const expected = page[index];
    if (expected === undefined || expected.warning !== undefined) break;
    const change = answerOf(await type(home, round.change));
    await sleep(settleMs);
    let agrees = false;
    for (const deadline = performance.now() + patienceMs; !agrees && performance.now() < deadline;) {
      const pods = podStatesOf(await home.ok("-n", namespace, "get", "pods", "-o", "json"));
      const questions: string[] = [];
      const isWorthAsking = isSteady(pods) && pods.join() === expected.pods.join();
      for (const line of isWorthAsking ? round.questions : []) questions.push(answerOf(await type(home, line)));
      played[index] = { change, pods, questions };
      agrees = differencesOf(expected, played[index], round.questions).length === 0;
      if (!agrees) await sleep(15_000);
    }
    if (!agrees) break;
  }
  if (played.length > 0) await home.ok("delete", "namespace", namespace, "--wait=false");
  return played;
}
