import assert from "node:assert/strict";
import type { Container, Pod } from "../../api/gen/types.ts";
import { recordStartFailure, recordStartSuccess, step } from "./lifecycle.ts";
import { recordResizeResult } from "./resize.ts";
import {
  createPodWorkerState,
  type Effect,
  type ObservedContainer,
  type ObservedPod,
  type PodWorkerState,
  type ProbeResults,
  type StepInput,
} from "./types.ts";

const start = Date.parse("2026-01-01T00:00:00Z");
const timings = { restartBackoffMs: 10_000, restartBackoffMaxMs: 300_000, configRetryMs: 5_000 };
const noProbes: ProbeResults = { ready: new Map(), started: new Map(), unhealthy: new Map() };

function podOf(spec: Partial<NonNullable<Pod["spec"]>> = {}, more: Partial<Pod> = {}): Pod {
  return {
    metadata: { name: "p", namespace: "ns", uid: "u", generation: 1 },
    spec: { containers: [{ name: "c", image: "i" }], ...spec },
    status: {},
    ...more,
  };
}

function container(over: Partial<ObservedContainer> = {}): ObservedContainer {
  return {
    id: `id-${over.name ?? "c"}-${over.attempt ?? 0}`,
    sandboxId: "s",
    name: "c",
    attempt: 0,
    state: "running",
    createdAtMs: start,
    startedAtMs: start,
    finishedAtMs: 0,
    exitCode: 0,
    reason: "",
    message: "",
    image: "i",
    imageId: "i@1",
    ...over,
  };
}

const sandbox = { id: "s", attempt: 0, state: "ready", createdAtMs: start, ip: "127.1.2.3" } as const;

function inputOf(pod: Pod, containers: ObservedContainer[], over: Partial<StepInput> = {}): StepInput {
  const observed: ObservedPod = { sandboxes: [sandbox], containers };
  return {
    pod,
    gone: false,
    observed,
    probes: noProbes,
    node: { hostIP: "127.1.1.1", runtimeName: "process" },
    timings,
    refuseResize: () => null,
    now: start,
    ...over,
  };
}

function kinds(effects: readonly Effect[]): string[] {
  return effects.map((each) => each.kind === "startContainer" ? `start ${each.name}/${each.attempt}` : each.kind);
}

function conditionOf(result: ReturnType<typeof step>, type: string) {
  return result.status?.conditions?.find((each) => each.type === type);
}

Deno.test("pod sync creates the sandbox first, then starts containers one at a time, and repeats no action in flight", () => {
  const memory = createPodWorkerState(start);
  const pod = podOf({ containers: [{ name: "a", image: "i" }, { name: "b", image: "i" }] });
  const empty = inputOf(pod, [], { observed: { sandboxes: [], containers: [] } });
  const first = step(empty, memory);
  assert.deepEqual(kinds(first.effects), ["runSandbox"]);
  assert.equal(first.status?.phase, "Pending");
  assert.deepEqual(first.status?.containerStatuses?.map((each) => each.state?.waiting?.reason), [
    "ContainerCreating",
    "ContainerCreating",
  ]);
  assert.equal(conditionOf(first, "Ready")?.message, "containers with unready status: [a b]");
  assert.equal(conditionOf(first, "PodReadyToStartContainers")?.status, "False");
  assert.deepEqual(kinds(step(empty, memory).effects), []);
  memory.inFlight.delete("sandbox");
  assert.deepEqual(kinds(step(inputOf(pod, []), memory).effects), ["start a/0"]);
  const running = inputOf(pod, [container({ name: "a" })]);
  const hooked = step(running, memory);
  assert.deepEqual(kinds(hooked.effects), [], "its postStart hook may still run");
  assert.equal(hooked.status?.containerStatuses?.[0]?.state?.waiting?.reason, "ContainerCreating");
  assert.equal(hooked.status?.phase, "Pending");
  memory.inFlight.delete("start:a");
  assert.deepEqual(kinds(step(running, memory).effects), ["start b/0"]);
  assert.deepEqual(kinds(step(inputOf(pod, []), memory).effects), []);
});

Deno.test("pod sync reports Running once the containers run, and Ready once their readiness probes pass", () => {
  const memory = createPodWorkerState(start);
  const unready = step(
    inputOf(podOf(), [container()], { probes: { ...noProbes, ready: new Map([["id-c-0", false]]) } }),
    memory,
  );
  assert.equal(unready.status?.phase, "Running");
  assert.equal(conditionOf(unready, "ContainersReady")?.reason, "ContainersNotReady");
  const ready = step(inputOf(podOf(), [container()]), memory);
  assert.equal(conditionOf(ready, "Ready")?.status, "True");
  assert.equal(ready.status?.podIP, "127.1.2.3");
  assert.equal(ready.status?.containerStatuses?.[0]?.containerID, "process://id-c-0");
});

Deno.test("pod sync keeps a condition's lastTransitionTime while its status is unchanged", () => {
  const pod = podOf({}, {
    status: { conditions: [{ type: "Ready", status: "True", lastTransitionTime: "2020-01-01T00:00:00Z" }] },
  });
  const result = step(inputOf(pod, [container()]), createPodWorkerState(start));
  assert.equal(conditionOf(result, "Ready")?.lastTransitionTime, "2020-01-01T00:00:00Z");
  assert.equal(conditionOf(result, "ContainersReady")?.lastTransitionTime, "2026-01-01T00:00:00Z");
});

Deno.test("pod sync reports a stable lastTransitionTime even while the API still has an older status", () => {
  const memory = createPodWorkerState(start);
  const timeSaid = (pod: Pod, now: number) => {
    const { status } = step(inputOf(pod, [container()], { now }), memory);
    return status?.conditions?.find((each) => each.type === "Ready")?.lastTransitionTime;
  };
  const behind = podOf();
  const said = timeSaid(behind, start);
  assert.equal(timeSaid(behind, start + 5_000), said, "the API has nothing yet");
  const other = "2025-12-31T23:59:00Z";
  const conditions = [{ type: "Ready", status: "True", lastTransitionTime: other }];
  assert.equal(timeSaid(podOf({}, { status: { conditions } }), start + 9_000), said, "the API has an older write");
  const anew = step(
    inputOf(podOf({}, { status: { conditions } }), [container()]),
    createPodWorkerState(start + 10_000),
  );
  assert.equal(anew.status?.conditions?.find((each) => each.type === "Ready")?.lastTransitionTime, other);
});

Deno.test("pod sync restarts a crashing container at once, then with a back-off that doubles from 10 s to 5 min", () => {
  const memory = createPodWorkerState(start);
  const pod = podOf();
  let now = start;
  const waits: number[] = [];
  const texts: (string | undefined)[] = [];
  for (let attempt = 0; attempt < 8; attempt++) {
    const dead = container({ attempt, state: "exited", exitCode: 1, finishedAtMs: now });
    let result = step(inputOf(pod, [dead], { now }), memory);
    texts.push(result.status?.containerStatuses?.[0]?.state?.waiting?.message);
    const began = now;
    while (!kinds(result.effects).includes(`start c/${attempt + 1}`)) {
      assert.ok(result.wakeAtMs > now && result.wakeAtMs < Infinity, "a wait ends");
      now = result.wakeAtMs;
      result = step(inputOf(pod, [dead], { now }), memory);
    }
    waits.push((now - began) / 1000);
    memory.inFlight.clear();
  }
  assert.deepEqual(waits, [0, 10, 20, 40, 80, 160, 300, 300]);
  assert.equal(texts[1], "back-off 10s restarting failed container=c pod=p_ns(u)");
  assert.equal(texts[4], "back-off 1m20s restarting failed container=c pod=p_ns(u)");
  assert.equal(texts[6], "back-off 5m0s restarting failed container=c pod=p_ns(u)");
});

Deno.test("pod sync reports CrashLoopBackOff during a restart only if the back-off had delayed that restart", () => {
  const memory = createPodWorkerState(start);
  function reasonAt(now: number, attempt: number, finishedAtMs: number): string | undefined {
    const dead = container({ attempt, state: "exited", exitCode: 1, finishedAtMs });
    const state = step(inputOf(podOf(), [dead], { now }), memory).status?.containerStatuses?.[0]?.state;
    return (state?.waiting ?? state?.terminated)?.reason;
  }
  assert.deepEqual([reasonAt(start, 0, start), reasonAt(start + 1, 0, start)], ["Error", "Error"]);
  memory.inFlight.clear();
  for (const now of [start + 1000, start + 11_000]) assert.equal(reasonAt(now, 1, start + 1000), "CrashLoopBackOff");
  assert.ok(memory.inFlight.delete("start:c"));
  // A kubelet that sees an exit only after its back-off has passed restarts the container at once.
  assert.equal(reasonAt(start + 40_000, 2, start + 12_000), "Error");
});

Deno.test("pod sync resets the crash back-off after a container has run for ten minutes", () => {
  const memory = createPodWorkerState(start);
  memory.crashBackoff.set("c", { delayMs: 160_000, lastUpdateMs: start });
  const now = start + 601_000;
  const dead = container({ state: "exited", exitCode: 1, finishedAtMs: now });
  assert.deepEqual(kinds(step(inputOf(podOf(), [dead], { now }), memory).effects), ["start c/1"]);
  assert.equal(memory.crashBackoff.get("c")?.delayMs, 10_000);
});

Deno.test("pod sync reports CrashLoopBackOff with the last exit in lastState, and emits one BackOff Event per wait", () => {
  const memory = createPodWorkerState(start);
  memory.crashBackoff.set("c", { delayMs: 10_000, lastUpdateMs: start });
  const dead = container({ attempt: 1, state: "exited", exitCode: 137, finishedAtMs: start });
  const result = step(inputOf(podOf(), [dead], { now: start + 1 }), memory);
  const status = result.status?.containerStatuses?.[0];
  assert.equal(status?.state?.waiting?.reason, "CrashLoopBackOff");
  assert.equal(status?.lastState?.terminated?.exitCode, 137);
  assert.equal(status?.restartCount, 1);
  assert.equal(result.status?.phase, "Running");
  assert.deepEqual(result.effects, [{
    kind: "event",
    type: "Warning",
    reason: "BackOff",
    message: "Back-off restarting failed container c in pod p_ns(u)",
  }]);
  assert.deepEqual(step(inputOf(podOf(), [dead], { now: start + 2 }), memory).effects, []);
});

Deno.test("pod sync runs init containers in order, and starts app containers only after they have finished", () => {
  const memory = createPodWorkerState(start);
  const pod = podOf({ initContainers: [{ name: "i1", image: "i" }, { name: "i2", image: "i" }] });
  assert.deepEqual(kinds(step(inputOf(pod, []), memory).effects), ["start i1/0"]);
  memory.inFlight.clear();
  const running = step(inputOf(pod, [container({ name: "i1" })]), memory);
  assert.deepEqual(kinds(running.effects), []);
  assert.equal(running.status?.containerStatuses?.[0]?.state?.waiting?.reason, "PodInitializing");
  assert.equal(conditionOf(running, "Initialized")?.message, "containers with incomplete status: [i1 i2]");
  const done = (name: string) => container({ name, state: "exited", finishedAtMs: start });
  assert.deepEqual(kinds(step(inputOf(pod, [done("i1")]), memory).effects), ["start i2/0"]);
  memory.inFlight.clear();
  assert.deepEqual(kinds(step(inputOf(pod, [done("i1"), done("i2")]), memory).effects), ["start c/0"]);
});

Deno.test("pod sync marks a pod Failed when an init container fails under restartPolicy Never", () => {
  const pod = podOf({ restartPolicy: "Never", initContainers: [{ name: "i1", image: "i" }] });
  const dead = container({ name: "i1", state: "exited", exitCode: 2, finishedAtMs: start });
  const result = step(inputOf(pod, [dead]), createPodWorkerState(start));
  assert.equal(result.status?.phase, "Failed");
  assert.deepEqual(kinds(result.effects), ["stopSandbox"]);
});

Deno.test("pod sync starts the next container once a sidecar has passed its startup probe", () => {
  const memory = createPodWorkerState(start);
  const pod = podOf({ initContainers: [{ name: "side", image: "i", restartPolicy: "Always" }] });
  const side = container({ name: "side" });
  const starting = { ...noProbes, started: new Map([[side.id, false]]) };
  assert.deepEqual(kinds(step(inputOf(pod, [side], { probes: starting }), memory).effects), []);
  assert.deepEqual(kinds(step(inputOf(pod, [side]), memory).effects), ["start c/0"]);
});

/** Lists the containers that are told to end, with `+` before those that only prepare to stop. */
function ending({ effects }: ReturnType<typeof step>): string[] {
  return effects.flatMap((each) => {
    if (each.kind === "prepareStop") return [`+${each.name}`];
    return each.kind === "killContainer" ? [each.name] : [];
  });
}

const served = podOf({
  initContainers: [
    { name: "s1", image: "i", restartPolicy: "Always" },
    { name: "s2", image: "i", restartPolicy: "Always" },
  ],
});
const ended = { state: "exited", exitCode: 143, finishedAtMs: start } as const;

Deno.test("pod sync runs all preStop hooks at once, and stops sidecars after the app containers, in reverse order", () => {
  const memory = createPodWorkerState(start);
  const metadata = { ...served.metadata, deletionTimestamp: "2026-01-01T00:00:00Z", deletionGracePeriodSeconds: 5 };
  const pod = podOf(served.spec, { metadata });
  const s1 = container({ name: "s1" });
  const s2 = container({ name: "s2" });
  assert.deepEqual(ending(step(inputOf(pod, [s1, s2, container()]), memory)), ["c", "+s2", "+s1"]);
  assert.deepEqual(ending(step(inputOf(pod, [s1, s2, container(ended)]), memory)), [], "the hook of s2 still runs");
  memory.prepared.set(s2.id, true);
  assert.deepEqual(ending(step(inputOf(pod, [s1, s2, container(ended)]), memory)), ["s2"]);
  memory.prepared.set(s1.id, true);
  const last = [s1, container({ name: "s2", ...ended }), container(ended)];
  assert.deepEqual(ending(step(inputOf(pod, last), memory)), ["s1"]);
});

Deno.test("pod sync kills all sidecars when the grace period expires, even if app containers still run", () => {
  const memory = createPodWorkerState(start);
  const metadata = { ...served.metadata, deletionTimestamp: "2026-01-01T00:00:00Z", deletionGracePeriodSeconds: 5 };
  const all = [container({ name: "s1" }), container({ name: "s2" }), container()];
  const first = step(inputOf(podOf(served.spec, { metadata }), all), memory);
  assert.equal(first.wakeAtMs, start + 5000);
  const late = step(inputOf(podOf(served.spec, { metadata }), all, { now: start + 5000 }), memory);
  assert.deepEqual(late.effects.map((each) => each.kind === "killContainer" ? [each.name, each.graceSeconds] : each), [
    ["s2", 0],
    ["s1", 0],
  ]);
});

Deno.test("pod sync stops the sidecars of a completed pod, and reports Succeeded only after they have exited", () => {
  const memory = createPodWorkerState(start);
  const pod = podOf({ ...served.spec, restartPolicy: "Never" });
  const done = container({ state: "exited", exitCode: 0, finishedAtMs: start });
  const working = step(inputOf(pod, [container({ name: "s1" }), container({ name: "s2" }), done]), memory);
  assert.deepEqual([working.status?.phase, ending(working)], ["Running", ["+s2", "+s1"]]);
  const dead = [container({ name: "s1", ...ended }), container({ name: "s2", ...ended }), done];
  const over = step(inputOf(pod, dead), memory);
  assert.deepEqual([over.status?.phase, kinds(over.effects)], ["Succeeded", ["stopSandbox"]]);
});

Deno.test("pod sync kills a deleted pod's container once with its grace period, and again if the period is shortened", () => {
  const memory = createPodWorkerState(start);
  const deleted = (grace: number) =>
    podOf({}, {
      metadata: { name: "p", namespace: "ns", uid: "u", deletionTimestamp: "x", deletionGracePeriodSeconds: grace },
    });
  assert.deepEqual(step(inputOf(deleted(30), [container()]), memory).effects, [{
    kind: "killContainer",
    id: "id-c-0",
    name: "c",
    graceSeconds: 30,
    message: "Stopping container c",
  }]);
  assert.deepEqual(step(inputOf(deleted(30), [container()]), memory).effects, []);
  const sooner = step(inputOf(deleted(0), [container()]), memory).effects[0];
  // The hook gets a second (calculateEffectiveGracePeriod in pod_workers.go), and the pod worker adds the time for SIGTERM.
  assert.equal(sooner?.kind === "killContainer" ? sooner.graceSeconds : null, 1);
});

Deno.test("pod sync completes a pod's deletion only when no container is running or being started", () => {
  const memory = createPodWorkerState(start);
  const pod = podOf({}, { metadata: { name: "p", namespace: "ns", uid: "u", deletionTimestamp: "x" } });
  const dead = container({ state: "exited", exitCode: 143, finishedAtMs: start });
  memory.inFlight.add("start:c");
  assert.deepEqual(kinds(step(inputOf(pod, [dead]), memory).effects), []);
  memory.inFlight.clear();
  const result = step(inputOf(pod, [dead]), memory);
  assert.deepEqual(result.effects, [{ kind: "finish", deleteObject: true }]);
  assert.equal(result.status?.phase, "Failed");
  const gone = step(inputOf(pod, [dead], { gone: true }), memory);
  assert.deepEqual(gone.effects, [{ kind: "finish", deleteObject: false }]);
  assert.equal(gone.status, null);
});

Deno.test("pod sync derives the phase Succeeded, Failed or Running from the exit code and the restartPolicy", () => {
  const phase = (restartPolicy: string, exitCode: number) =>
    step(
      inputOf(podOf({ restartPolicy }), [container({ state: "exited", exitCode, finishedAtMs: start })]),
      createPodWorkerState(start),
    ).status?.phase;
  assert.equal(phase("Never", 0), "Succeeded");
  assert.equal(phase("Never", 1), "Failed");
  assert.equal(phase("OnFailure", 0), "Succeeded");
  assert.equal(phase("OnFailure", 1), "Running");
  assert.equal(phase("Always", 0), "Running");
});

Deno.test("pod sync kills a container whose liveness probe has reached its failure threshold", () => {
  const probes: ProbeResults = { ...noProbes, unhealthy: new Map([["id-c-0", { kind: "liveness", graceSeconds: 7 }]]) };
  const effect = step(inputOf(podOf(), [container()], { probes }), createPodWorkerState(start)).effects[0];
  assert.deepEqual(effect, {
    kind: "killContainer",
    id: "id-c-0",
    name: "c",
    graceSeconds: 7,
    message: "Container c failed liveness probe, will be restarted",
  });
});

Deno.test("pod sync reports ErrImagePull, then ImagePullBackOff until the pull is retried", () => {
  const memory = createPodWorkerState(start);
  const pod = podOf();
  const waiting = (result: ReturnType<typeof step>) => result.status?.containerStatuses?.[0]?.state?.waiting;
  recordStartFailure(inputOf(pod, []), memory, "c", {
    kind: "image",
    reason: "ErrImagePull",
    message: "no such image",
  });
  const failed = step(inputOf(pod, []), memory);
  assert.deepEqual(waiting(failed), { reason: "ErrImagePull", message: "no such image" });
  assert.equal(failed.wakeAtMs, start + 2000);
  const backoff = step(inputOf(pod, [], { now: start + 2000 }), memory);
  assert.deepEqual(waiting(backoff), {
    reason: "ImagePullBackOff",
    message: 'Back-off pulling image "i": ErrImagePull: no such image',
  });
  assert.equal(backoff.wakeAtMs, start + 10_000);
  assert.deepEqual(kinds(step(inputOf(pod, [], { now: start + 10_000 }), memory).effects), ["start c/0"]);
  recordStartSuccess(memory, "c");
  assert.equal(memory.startFailures.size, 0);
});

Deno.test("pod sync reports RunContainerError with its cause, then CrashLoopBackOff until the start is retried", () => {
  const memory = createPodWorkerState(start);
  const pod = podOf();
  const ended = {
    state: "exited",
    startedAtMs: 0,
    exitCode: 128,
    reason: "StartError",
    message: "no program",
  } as const;
  const first = step(inputOf(pod, [container({ ...ended, finishedAtMs: start })], { now: start }), memory);
  assert.deepEqual(kinds(first.effects), ["start c/1"]);
  assert.deepEqual(first.status?.containerStatuses?.[0]?.state?.waiting, {
    reason: "RunContainerError",
    message: "no program",
  });
  memory.inFlight.clear();
  const again = [container({ ...ended, attempt: 1, finishedAtMs: start + 100 })];
  const second = step(inputOf(pod, again, { now: start + 100 }), memory);
  assert.equal(second.status?.containerStatuses?.[0]?.lastState?.terminated?.reason, "StartError");
  assert.equal(second.wakeAtMs, start + 2100);
  const third = step(inputOf(pod, again, { now: start + 2100 }), memory);
  assert.equal(third.status?.containerStatuses?.[0]?.state?.waiting?.reason, "CrashLoopBackOff");
});

Deno.test("pod sync stops a pod past activeDeadlineSeconds, and then marks it Failed with DeadlineExceeded", () => {
  const memory = createPodWorkerState(start);
  const pod = podOf({ activeDeadlineSeconds: 10 });
  assert.equal(step(inputOf(pod, [container()]), memory).wakeAtMs, start + 10_000);
  const late = step(inputOf(pod, [container()], { now: start + 10_000 }), memory);
  assert.deepEqual([late.status?.phase, ending(late)], ["Running", ["c"]], "it has not failed before it has ended");
  const over = step(inputOf(pod, [container(ended)], { now: start + 11_000 }), memory);
  assert.deepEqual([over.status?.phase, over.status?.reason], ["Failed", "DeadlineExceeded"]);
});

Deno.test("pod sync garbage-collects dead containers, keeping only the current and the previous instance", () => {
  const dead = (attempt: number) => container({ attempt, state: "exited", exitCode: 1, finishedAtMs: start });
  const result = step(
    inputOf(podOf(), [container({ attempt: 3 }), dead(2), dead(1), dead(0)]),
    createPodWorkerState(start),
  );
  assert.deepEqual(result.effects, [{ kind: "removeContainer", id: "id-c-1" }, {
    kind: "removeContainer",
    id: "id-c-0",
  }]);
  assert.equal(result.status?.containerStatuses?.[0]?.lastState?.terminated?.containerID, "process://id-c-2");
});

/** Runs a pod against a world of its own that does, late and in any order, what the steps ask for. */
function simulate(seed: number, pod: Pod, steps: number): { memory: PodWorkerState; containers: ObservedContainer[] } {
  let state = seed;
  const random = (bound: number) => (state = (state * 1103515245 + 12345) % 2147483648) % bound;
  const memory = createPodWorkerState(start);
  const containers: ObservedContainer[] = [];
  let ready = false;
  let now = start;
  const pending: (() => void)[] = [];
  for (let i = 0; i < steps; i++) {
    now += random(20_000);
    const observed: ObservedPod = {
      sandboxes: ready ? [sandbox] : [],
      containers: containers.map((each) => ({ ...each })),
    };
    for (const effect of step(inputOf(pod, [], { observed, now }), memory).effects) {
      if (effect.kind === "runSandbox") {
        pending.push(() => {
          ready = true;
          memory.inFlight.delete("sandbox");
        });
      } else if (effect.kind === "startContainer") {
        pending.push(() => {
          containers.push(container({ name: effect.name, attempt: effect.attempt, startedAtMs: now }));
          memory.inFlight.delete(`start:${effect.name}`);
        });
      } else if (effect.kind === "removeContainer") {
        containers.splice(containers.findIndex((each) => each.id === effect.id), 1);
      }
    }
    if (pending.length > 0 && random(2) === 0) pending.splice(random(pending.length), 1)[0]?.();
    const victim = containers[random(containers.length + 3)];
    if (victim?.state === "running") {
      containers[containers.indexOf(victim)] = { ...victim, state: "exited", exitCode: random(2), finishedAtMs: now };
    }
  }
  return { memory, containers };
}

Deno.test("pod sync never runs two instances of a container, and keeps at most three, under random container exits", () => {
  const pod = podOf({ containers: [{ name: "a", image: "i" }, { name: "b", image: "i" }] });
  for (let seed = 1; seed <= 200; seed++) {
    const { containers } = simulate(seed, pod, 60);
    for (const name of ["a", "b"]) {
      const own = containers.filter((each) => each.name === name);
      assert.ok(own.filter((each) => each.state === "running").length <= 1, `seed ${seed}`);
      assert.ok(own.length <= 3, `seed ${seed}: ${own.length} instances of ${name}`);
      assert.equal(new Set(own.map((each) => each.attempt)).size, own.length, `seed ${seed}: attempts repeat`);
    }
  }
});

Deno.test("pod sync starts an ephemeral container once, and does not restart it after it exits", () => {
  const memory = createPodWorkerState(start);
  const pod = podOf({ ephemeralContainers: [{ name: "debug", image: "busybox" }] });
  assert.deepEqual(kinds(step(inputOf(pod, [container()]), memory).effects), ["start debug/0"]);
  memory.inFlight.clear();
  const ended = container({ name: "debug", state: "exited", exitCode: 1, finishedAtMs: start });
  const result = step(inputOf(pod, [container(), ended]), memory);
  assert.deepEqual(kinds(result.effects), []);
  assert.equal(result.status?.ephemeralContainerStatuses?.[0]?.state?.terminated?.exitCode, 1);
  assert.equal(conditionOf(result, "Ready")?.status, "True");
  assert.equal(result.status?.phase, "Running");
});

Deno.test("pod sync decides a restart by the container's restartPolicyRules, then its restartPolicy, then the pod's", () => {
  const restartPolicyRules = [{ action: "Restart", exitCodes: { operator: "In", values: [42] } }];
  const after = (exitCode: number, own: Partial<Container>, restartPolicy: string) => {
    const pod = podOf({ restartPolicy, containers: [{ name: "c", image: "i", ...own }] });
    const ended = container({ state: "exited", exitCode, finishedAtMs: start });
    const result = step(inputOf(pod, [ended], { now: start + 1 }), createPodWorkerState(start));
    return [kinds(result.effects).includes("start c/1"), result.status?.phase];
  };
  assert.deepEqual(after(42, { restartPolicy: "Never", restartPolicyRules }, "Never"), [true, "Running"]);
  assert.deepEqual(after(1, { restartPolicy: "Never", restartPolicyRules }, "Always"), [false, "Failed"]);
  assert.deepEqual(after(1, { restartPolicy: "OnFailure" }, "Never"), [true, "Running"]);
  assert.deepEqual(after(0, { restartPolicy: "OnFailure" }, "Always"), [false, "Succeeded"]);
  assert.deepEqual(after(0, {}, "Always"), [true, "Running"]);
});

Deno.test("a container without resources reports empty ones if its pod can be resized", () => {
  const reported = (qosClass: string) => {
    const pod = { ...podOf({ containers: [{ name: "c", image: "i" }] }), status: { qosClass } };
    return step(inputOf(pod, [container()]), createPodWorkerState(start)).status?.containerStatuses?.[0]?.resources;
  };
  assert.deepEqual(["Burstable", "BestEffort"].map(reported), [{}, undefined]);
});

Deno.test("pod sync resizes a container in place, restarts it if resizePolicy requires, and reports a deferred resize", () => {
  const sized = (cpu: string, memory: string, more: Partial<Container> = {}) =>
    podOf({ containers: [{ name: "c", image: "i", resources: { requests: { cpu, memory } }, ...more }] });
  const memory = createPodWorkerState(start);
  const running = [container()];
  assert.deepEqual(step(inputOf(sized("1", "1Gi"), running), memory).effects, []);
  const refusal = { reason: "Deferred", message: "no room" } as const;
  const waiting = step(inputOf(sized("2", "1Gi"), running, { refuseResize: () => refusal }), memory);
  assert.equal(conditionOf(waiting, "PodResizePending")?.reason, "Deferred");
  assert.equal(waiting.wakeAtMs, start + timings.configRetryMs);
  assert.deepEqual(waiting.status?.containerStatuses?.[0]?.allocatedResources, { cpu: "1", memory: "1Gi" });
  const now = waiting.wakeAtMs;
  const going = step(inputOf(sized("2", "1Gi"), running, { now }), memory);
  assert.deepEqual(kinds(going.effects), ["resize"]);
  assert.equal(conditionOf(going, "PodResizePending"), undefined);
  assert.equal(conditionOf(going, "PodResizeInProgress")?.status, "True");
  const [effect] = going.effects;
  assert.ok(effect?.kind === "resize");
  recordResizeResult({ timings, now }, memory, effect.containers, null);
  const done = step(inputOf(sized("2", "1Gi"), running, { now }), memory);
  assert.deepEqual([kinds(done.effects), conditionOf(done, "PodResizeInProgress")], [[], undefined]);
  assert.deepEqual(done.status?.containerStatuses?.[0]?.resources, { requests: { cpu: "2", memory: "1Gi" } });
  const resizePolicy = [{ resourceName: "memory", restartPolicy: "RestartContainer" }];
  const restarted = step(inputOf(sized("2", "2Gi", { resizePolicy }), running, { now }), memory);
  assert.deepEqual(kinds(restarted.effects), ["killContainer"]);
});

for (const kubelet of ["one kubelet", "a new kubelet at every step"]) {
  Deno.test(`a RestartAllContainers rule stops all containers and reruns the pod from its init containers, under ${kubelet}`, () => {
    const rule = (action: string, operator: string, code: number) => ({
      action,
      exitCodes: { operator, values: [code] },
    });
    const restartPolicyRules = [rule("Restart", "In", 7), rule("RestartAllContainers", "NotIn", 0)];
    const pod = podOf({
      restartPolicy: "Never",
      initContainers: [{ name: "init" }],
      containers: [{ name: "a", restartPolicy: "Never", restartPolicyRules }, { name: "b" }],
    });
    const kept = createPodWorkerState(start);
    const all = new Map<string, ObservedContainer>();
    let now = start;
    /** An instance begins or ends; what the kubelet does and says then. */
    function after(name: string, attempt: number, exitCode?: number): string {
      now += 3_600_000;
      const { createdAtMs = now - 1 } = all.get(name + attempt) ?? {};
      all.set(
        name + attempt,
        container({
          name,
          attempt,
          createdAtMs,
          ...(exitCode === undefined ? {} : { state: "exited", exitCode, finishedAtMs: now }),
        }),
      );
      kept.inFlight.clear();
      const result = step(
        inputOf(pod, [...all.values()], { now }),
        kubelet === "one kubelet" ? kept : createPodWorkerState(now),
      );
      const effects = kinds(result.effects).filter((kind) => kind !== "removeContainer");
      return [result.status?.phase, conditionOf(result, "AllContainersRestarting")?.status, ...effects].join(" ");
    }
    after("init", 0, 0);
    after("a", 0);
    after("b", 0);
    assert.equal(after("a", 0, 7), "Running False start a/1", "the first rule that matches counts");
    assert.equal(after("a", 1, 42), "Running True killContainer");
    assert.equal(after("b", 0, 137), "Running False start init/1");
    assert.equal(after("init", 1), "Running False");
    assert.equal(after("init", 1, 0), "Running False start a/2");
    assert.equal(after("a", 2, 0), "Running False start b/1");
    assert.equal(after("b", 1, 0), "Succeeded False stopSandbox");
  });
}

Deno.test("pod sync emits one Event with the host-side cause of a container's failure, even if it is not restarted", () => {
  const memory = createPodWorkerState(start);
  const failed = container({ state: "exited", exitCode: 1, finishedAtMs: start, cause: "this cluster has one user" });
  const input = inputOf(podOf({ restartPolicy: "Never" }), [failed]);
  const said = () => step(input, memory).effects.flatMap((each) => each.kind === "event" ? [each.message] : []);
  assert.deepEqual([said(), said()], [["Container c failed: this cluster has one user"], []]);
});

Deno.test("pod sync kills a container whose sandbox has died before it creates a new sandbox", () => {
  const memory = createPodWorkerState(start);
  const effectsWith = (only: ObservedContainer) => {
    const observed: ObservedPod = { sandboxes: [{ ...sandbox, state: "notReady" }], containers: [only] };
    return kinds(step(inputOf(podOf(), [], { observed }), memory).effects);
  };
  assert.deepEqual(effectsWith(container()), ["killContainer"]);
  assert.deepEqual(effectsWith(container(ended)), ["runSandbox"]);
});

Deno.test("pod sync restarts a container that it stopped for a resize, even if it exits with 0 under OnFailure", () => {
  const memory = createPodWorkerState(start);
  const resizePolicy = [{ resourceName: "cpu", restartPolicy: "RestartContainer" }];
  const sized = (cpu: string) =>
    podOf({ restartPolicy: "OnFailure", containers: [{ name: "c", resizePolicy, resources: { requests: { cpu } } }] });
  for (const cpu of ["1", "2"]) step(inputOf(sized(cpu), [container()]), memory);
  const result = step(inputOf(sized("2"), [container({ ...ended, exitCode: 0 })]), memory);
  assert.deepEqual([result.status?.phase, kinds(result.effects)], ["Running", ["resize", "start c/1"]]);
});

Deno.test("pod sync restarts a container when its spec's image changes, but not when the runtime reports an image alias", () => {
  for (const recorded of [{}, { specImage: "i" }]) {
    const memory = createPodWorkerState(start);
    const running = [container({ image: "docker.io/library/alias:1", ...recorded })];
    assert.deepEqual(kinds(step(inputOf(podOf(), running), memory).effects), []);
    const changed = podOf({ containers: [{ name: "c", image: "j" }] });
    assert.deepEqual(kinds(step(inputOf(changed, running), memory).effects), ["killContainer"]);
  }
});
