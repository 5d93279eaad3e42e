import assert from "node:assert/strict";
import { englishOf, type WorkerMessage } from "../../../addons/dashboard/mod.ts";
import { must } from "../../../base/assert.ts";
import { readSitePlan } from "../site.ts";
import { Player } from "./player.ts";

type View = WorkerMessage & { kind: "view" };
type Request = Parameters<Player["request"]>[0];

const plan = await readSitePlan({ file: undefined, tour: undefined, workers: 3 }, () => {});

/** A page whose real time passes only while the player sleeps. */
class Page implements AsyncDisposable {
  readonly messages: WorkerMessage[] = [];
  realMs = 0;
  readonly #stop = new AbortController();
  readonly #player: Player;
  readonly #running: Promise<void>;
  #onMessage = (_: WorkerMessage) => {};

  constructor() {
    this.#player = new Player(plan, {
      now: () => this.realMs,
      sleep: async (ms) => void (this.realMs += ms),
      post: (message) => {
        this.messages.push(message);
        this.#onMessage(message);
      },
    });
    this.#running = this.#player.run(this.#stop.signal);
  }

  /** Returns the next view, or the first one that is wanted. */
  ask(request: Request, isWanted = (_: View) => true): Promise<View> {
    return new Promise((resolve, reject) => {
      this.#onMessage = (message) => {
        if (message.kind === "error") reject(new Error(message.message));
        if (message.kind === "view" && isWanted(message)) resolve(message);
      };
      this.#player.request(request);
    });
  }

  open(title: string): Promise<View> {
    const step = plan.course.findIndex((each) => each.title.en === title);
    assert.ok(step >= 0, title);
    return this.ask({ kind: "open", script: { seed: 1, step, isCourse: true, actions: [] }, atMs: 0, isPaused: true });
  }

  type(line: string): Promise<View> {
    return this.ask({ kind: "act", action: { kind: "command", line } });
  }

  next(): Promise<View> {
    return this.ask({ kind: "act", action: { kind: "next" } });
  }

  skipUntilPassed(): Promise<View> {
    return this.ask({ kind: "skip", to: "passed" });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }
}

function lessonOf({ plane }: View) {
  return must(plane.story?.tour?.lesson, "a lesson is open");
}

function missingOf(view: View): string[] {
  return lessonOf(view).missing.map(({ sentence }) => sentence);
}

Deno.test("a lesson waits for its very command, and then shows the Deployment's path one component at a time", async () => {
  await using page = new Page();
  assert.partialDeepStrictEqual(lessonOf(await page.open("What kubectl apply does")), {
    partIndex: 0,
    isPassed: false,
    hasRun: false,
    files: ["hello.yaml"],
  });
  const early = await page.next();
  assert.deepEqual([lessonOf(early).partIndex, missingOf(early)], [0, []]);
  assert.deepEqual(missingOf(await page.type("mv hello.yaml moved.yaml")), ["needsSameCommand"]);
  assert.deepEqual(missingOf(await page.type("kubectl apply -f hello.yaml")), ["needsCommand"]);
  await page.type("mv moved.yaml hello.yaml");
  await page.type("k  apply -f=hello.yaml");

  const components = ["apiserver", "etcd", "controller-manager", "scheduler", "kubelet", "kube-proxy"];
  for (const [i, focus] of components.entries()) {
    const view = await page.skipUntilPassed();
    assert.partialDeepStrictEqual(lessonOf(view), { partIndex: i, isPassed: true, focus });
    assert.deepEqual(lessonOf(view).earlier.map((each) => each.focus), components.slice(0, i));
    assert.equal(view.plane.story?.tour?.state, i === 5 ? "done" : "running");
    await page.next();
  }
  const last = await page.next();
  const { node, ip, name } = must(last.plane.story?.stage?.pods[0], "hello has a pod");
  assert.deepEqual(lessonOf(last).trace.map(({ component, kind, detail }) => [component, kind, detail]), [
    ["etcd", "Deployment", ""],
    ["controller-manager", "ReplicaSet", ""],
    ["controller-manager", "Pod", ""],
    ["scheduler", "Pod", node],
    ["kubelet", "Pod", ip],
    ["kube-proxy", "EndpointSlice", `${last.plane.story?.stage?.services[0]?.clusterIP} → ${ip}`],
  ]);
  assert.equal(last.player.pod, undefined);
  assert.equal((await page.ask({ kind: "inspect", pod: `default/${name}` })).player.pod?.containers.length, 1);
});

Deno.test("a part passes once its checks have held for their time, and the picture follows the pods' answers", async () => {
  await using page = new Page();
  await page.open("Configuration and Secrets");
  const applied = await page.type("sed -i s/Hello/Welcome/ greeter.yaml && kubectl apply -f greeter.yaml");
  assert.deepEqual([lessonOf(applied).hasRun, missingOf(applied)], [true, ["needsEvent"]]);
  const first = await page.skipUntilPassed();
  // The part asks for 2 s, and is checked four times a second.
  assert.ok(first.player.atMs >= 2_000 && first.player.atMs <= 2_500, `${first.player.atMs} ms`);
  assert.deepEqual(Object.values(lessonOf(first).responses), ["Hello", "Hello"]);
  assert.deepEqual(lessonOf(first).objects, [
    { kind: "ConfigMap", name: "settings", lines: ["GREETING: Welcome"], users: ["greeter"] },
    { kind: "Secret", name: "login", lines: ["PASSWORD: ••••••"], users: ["greeter"] },
  ]);

  assert.deepEqual(missingOf(await page.next()), ["needsContent"]);
  // Both checks of the part miss the same thing, which is said once.
  assert.deepEqual(missingOf(await page.type("kubectl rollout restart deployment greeter")), ["needsRollout"]);
  const second = await page.skipUntilPassed();
  assert.deepEqual([lessonOf(second).isPassed, missingOf(second)], [true, []]);
  assert.deepEqual(Object.values(lessonOf(second).responses), ["Welcome", "Welcome"]);
  const before = await page.ask({ kind: "seek", atMs: second.player.atMs - 1_000 });
  assert.deepEqual(lessonOf(before).missing.map(({ sentence, values }) => [sentence, values]), [["needsTime", [1]]]);
});

Deno.test("the player keeps its pace, skips to events, and forgets the future when the reader acts in the past", async () => {
  await using page = new Page();
  await page.open("Bin packing");
  await page.ask({ kind: "speed", speed: 4 });
  const playing = await page.ask({ kind: "pause", isPaused: false }, ({ player }) => player.atMs >= 2_000);
  // A frame lasts 250 real milliseconds, which are a virtual second at this speed.
  assert.ok(playing.player.atMs < 2_010, `${playing.player.atMs} ms`);
  const paused = await page.ask({ kind: "pause", isPaused: true }, ({ player }) => player.isPaused);
  assert.ok(Math.abs(paused.player.atMs - 4 * page.realMs) <= 1_010, `${paused.player.atMs} ms in ${page.realMs}`);

  // A skip in a quiet cluster ends after 10 s, and then shows half a second more.
  await page.ask({ kind: "skip", to: "next" });
  const quiet = await page.ask({ kind: "speed", speed: 1 }, ({ player }) => player.speed === 1);
  assert.equal(quiet.player.atMs - paused.player.atMs, 10_500);

  const scaled = await page.type("kubectl scale deployment large --replicas 4");
  assert.equal(scaled.player.terminal.at(-1)?.exitCode, 0);
  assert.ok(scaled.player.atMs - quiet.player.atMs < 1_000, "a paused cluster runs only until the command has ended");
  const passed = await page.skipUntilPassed();
  assert.match(`${passed.plane.story?.account.map(englishOf)}`, /kubectl scale.*large/);
  assert.equal(lessonOf(passed).isPassed, true);

  const end = await page.ask({ kind: "seek", atMs: 30_000 });
  const back = await page.ask({ kind: "skip", to: "previous" });
  const lastEvent = must(end.plane.story?.account.at(-1), "something has happened");
  assert.deepEqual([back.player.atMs, back.player.endMs], [1_000 * (lastEvent.atSeconds + 1), 30_000]);
  const edited = await page.ask({ kind: "act", action: { kind: "file", name: "notes", text: "a" } });
  assert.deepEqual([edited.player.atMs, edited.player.endMs], [back.player.atMs + 1, back.player.atMs + 1]);
  // The page gets the script when it is opened, after each of the two actions, and never otherwise.
  assert.deepEqual(
    page.messages.flatMap((each) => each.kind === "script" ? each.script.actions.length : []),
    [0, 1, 2],
  );
});
