/** Generated stories of authorization, admission and quotas. @see docs/development/differential.md */
import { getPath, text } from "../../../api/json_value.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import { numberVariable, seedsOfVariable } from "../../kit/seeds.ts";
import { type Difference, separator } from "../compare.ts";
import { startKubernetes, startSauropod } from "../servers.ts";
import type { Result, SuiteOptions } from "../suite.ts";
import { sharedFixtures } from "./fixtures.ts";
import { certificateRequests } from "./node_actions.ts";
import { compareOutcomes, firstPass, nameDifferentQuotas } from "./outcomes.ts";
import { changesState, Player } from "./player.ts";
import { type Call, connectSide, type Side } from "./sides.ts";
import { drawStory, type Story } from "./story.ts";
import { type RecordingWebhook, startRecordingWebhook } from "./webhook.ts";

/** Kubernetes loads policies once a second, so several stories wait for that together. */
const concurrentStories = 3;

/** If several quotas refuse a request, Kubernetes names a random one, so it is asked again until it names Sauropod's. */
const maxQuotaRetries = 150;

function describe({ method, path, body }: Call): string {
  return `${method} ${path.replace(/^.*\/namespaces\/\$NS\//, "")} ${JSON.stringify(body) ?? ""}`.slice(0, 1_200)
    .trim();
}

function isCarried({ method, path }: Call): boolean {
  return method !== "GET" && !/\/(exec|attach|portforward)\b/.test(path);
}

/** The sides are Kubernetes, Sauropod, and a second Sauropod that gets each write in a batch, a stream or msgpack. */
type Three<T> = readonly [kubernetes: T, sauropod: T, carried: T];

async function playStory(seed: number, story: Story, sides: Three<Side>, webhook: RecordingWebhook): Promise<Result[]> {
  const [kubernetes, sauropod, carried] = sides.map((side) => new Player(side, webhook, `story-${seed}`));
  if (kubernetes === undefined || sauropod === undefined || carried === undefined) return [];
  const players = [kubernetes, sauropod, carried];
  const [theirs = [], ours = []] = await Promise.all(players.map((player) => player.install(story)));
  const calls = [...story.fixtures, ...story.limits, ...story.policies];
  const results: Result[] = calls.flatMap((call, i) => {
    if (theirs[i]?.code === ours[i]?.code) return [];
    const detail = [theirs[i], ours[i]].map((it) => `${it?.code} ${text(getPath(it?.body, "message"))}`).join(
      separator,
    );
    const differences: Difference[] = [{ category: "code", detail }];
    return [{ group: "set-up", name: `${seed} ${describe(call)}`, refused: false, differences }];
  });
  for (const [index, step] of results.length === 0 ? story.steps.entries() : []) {
    const { call, identity, carrier } = step;
    const [first, our, other] = await Promise.all([
      kubernetes.play(step),
      sauropod.play(step),
      isCarried(call) ? carried.play(step, carrier) : undefined,
    ]);
    let their = first;
    for (let i = 0; i < maxQuotaRetries && nameDifferentQuotas(their, our); i++) their = await kubernetes.play(step);
    const byCarrier = (other === undefined ? [] : compareOutcomes(our, other))
      .map(({ category, detail }) => ({ category, detail: `plain beside ${carrier}: ${detail}` }));
    const differences = [...compareOutcomes(firstPass(their, our), our), ...byCarrier];
    const name = `${seed}.${index} ${describe(call)}`;
    results.push({ group: identity, name, refused: their.response.code >= 400, differences });
    // Once the sides have stored different things, later differences would only repeat this one.
    const hasDiverged = their.response.code < 400 !== our.response.code < 400 ||
      differences.some(({ detail }) => detail.startsWith("state"));
    if (changesState(call) && hasDiverged) break;
  }
  await Promise.all(players.map((player) => player.uninstall()));
  return results;
}

async function createOnAll(sides: readonly Side[], call: Call): Promise<void> {
  await Promise.all(sides.map(async (side) => {
    const { code, body } = await side.send(call);
    if (code !== 201) throw new Error(`${side.name} answers ${code} to ${describe(call)}: ${JSON.stringify(body)}`);
  }));
}

export async function decisionsSuite({ only, slice, target }: SuiteOptions): Promise<Result[]> {
  const first = numberVariable("DECISION_SEED", 1);
  const seeds = seedsOfVariable("DECISION_SEEDS", slice ? concurrentStories : 20, first);
  await using kubernetes = await startKubernetes(target, ["--enable-admission-plugins=NodeRestriction"]);
  await using sauropod = await startSauropod(target);
  await using second = await startSauropod(target);
  await using webhook = await startRecordingWebhook();
  using theirs = await connectSide("kubernetes", kubernetes);
  using ours = await connectSide("sauropod", sauropod);
  using carried = await connectSide("carried", second);
  const sides = [theirs, ours, carried] as const;
  const hasDevices = target.kubernetesVersion !== "1.33";
  for (const side of sides) {
    await until(async () =>
      (await side.send({ method: "GET", path: "/api/v1/namespaces/kube-node-lease" })).code === 200
    );
  }
  for (const call of sharedFixtures(hasDevices)) await createOnAll(sides, call);
  for (const side of sides) {
    await until(async () =>
      (await side.send({ method: "GET", path: "/apis/decisions.example.com/v2/widgets" })).code === 200
    );
  }
  const settings = { hasDevices, certificateRequests: await certificateRequests() };
  const clusterRoles = new Map<string, Promise<void>>();
  const results: Result[] = [];
  await Promise.all(Array.from({ length: concurrentStories }, async () => {
    for (let seed = seeds.shift(); seed !== undefined; seed = seeds.shift()) {
      const story = drawStory(seed, settings);
      for (const [name, call] of story.clusterRoles) {
        await clusterRoles.getOrInsertComputed(name, () => createOnAll(sides, call));
      }
      results.push(...await playStory(seed, story, sides, webhook));
    }
  }));
  return results.filter(({ group, name }) => only.test(`${group}: ${name}`));
}
