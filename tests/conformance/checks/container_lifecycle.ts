/** Init containers, exits, hooks, probes and ephemeral containers, with real processes. */
import assert from "node:assert/strict";
import { isPodReady } from "../../../api/pods.ts";
import { runAgent } from "../agent.ts";
import type { Api, Loose } from "../api.ts";
import { get, hasEnded, idle, logs, runServer, server, shell } from "../containers.ts";
import { type Check, conditionOf, core, create, eventually, gone, items, patch, read, waitFor } from "../helpers.ts";
import { good, infoOf, pathIn } from "../lifecycle.ts";
import { runPod, submitPod } from "../pods.ts";

const volumes = [{ name: "v", emptyDir: {} }];
const volumeMounts = [{ name: "v", mountPath: "/v" }];
const failsOnce = shell("[ -e /v/ran ] || { touch /v/ran; exit 1; }", { volumeMounts });
const quickly = { initialDelaySeconds: 2, periodSeconds: 1, failureThreshold: 2, timeoutSeconds: 5 };
const healthz = { httpGet: { path: "/healthz", port: 8080 } };
const catHealth = { exec: { command: ["cat", "/www/healthz"] } };
/** A probe with `quickly` would have failed twice within half of this time. */
const observeProbes = () => new Promise((resolve) => setTimeout(resolve, 8_000));
const first = (pod: Loose): Loose => pod.status.containerStatuses?.[0];

function initializes(restartPolicy: string, last: string, phase: string): Check {
  return async (api, namespace) => {
    const initContainers = ["a", "b"].map((name) =>
      shell(`sleep 0.2; echo -n ${name} >>/v/order`, { name, volumeMounts })
    );
    const containers = [shell(`cat /v/order; echo; ${last}`, { volumeMounts })];
    const path = await submitPod(api, namespace, "p", { restartPolicy, volumes, initContainers, containers });
    const pod = await waitFor(api, path, ({ status }) => status.phase === phase);
    assert.equal(conditionOf(pod, "Initialized").status, "True");
    assert.deepEqual(pod.status.initContainerStatuses.map((it: Loose) => it.ready), [true, true]);
    await logs(api, path, "ab");
  };
}

function failsToInitialize(restartPolicy: string, phase: string, restarts: number): Check {
  return async (api, namespace) => {
    const initContainers = [shell("exit 1", { name: "a" }), shell("true", { name: "b" })];
    const path = await submitPod(api, namespace, "p", { restartPolicy, initContainers, containers: [shell(idle)] });
    const pod = await waitFor(
      api,
      path,
      ({ status }) => status.phase === phase && status.initContainerStatuses?.[0].restartCount >= restarts,
    );
    assert.equal(conditionOf(pod, "Initialized").reason, "ContainersNotInitialized");
    for (const it of [pod.status.initContainerStatuses[1], first(pod)]) {
      assert.equal(it.state.waiting?.reason, "PodInitializing");
    }
  };
}

function leavesMessage(script: string, more: Loose, wanted: string): Check {
  return async (api, namespace) => {
    const path = await submitPod(api, namespace, "p", { restartPolicy: "Never", containers: [shell(script, more)] });
    assert.equal(first(await waitFor(api, path, hasEnded)).state.terminated.message ?? "", wanted);
  };
}

function callsHook(hook: "postStart" | "preStop", kind: "exec" | "httpGet"): Check {
  return async (api, namespace) => {
    const host = (await runServer(api, namespace)).status.podIP;
    const action = kind === "exec"
      ? { command: get(`${host}:8080/healthz`).split(" ") }
      : { host, port: 8080, path: "/healthz" };
    const containers = [shell(idle, { lifecycle: { [hook]: { [kind]: action } } })];
    const path = await runPod(api, namespace, "p", { containers, terminationGracePeriodSeconds: 15 });
    const serverPath = `${core(namespace)}/pods/server`;
    if (hook === "preStop") {
      assert.doesNotMatch(String(await read(api, `${serverPath}/log`)), /healthz/);
      good(await api.call("DELETE", path), 200, "delete");
    }
    await logs(api, serverPath, "url:/healthz");
    if (hook === "preStop") await gone(api, path);
  };
}

function staysAlive(probe: Loose): Check {
  return async (api, namespace) => {
    const path = await runPod(api, namespace, "p", {
      containers: [server([8080], { livenessProbe: { ...quickly, ...probe } })],
    });
    await observeProbes();
    assert.partialDeepStrictEqual(first(await read(api, path)), { restartCount: 0, ready: true });
  };
}

/** Runs a server that turns unhealthy after a while, and watches its restart count rise to `restarts`. */
function isRestarted(probe: Loose, restarts: number): Check {
  return async (api, namespace) => {
    const container = server([8080], { livenessProbe: { ...quickly, ...probe } });
    container.command[2] = `(sleep 3; rm /www/healthz) & ${container.command[2]}`;
    const path = await runPod(api, namespace, "p", { containers: [container] });
    for (let count = 0; count < restarts; count++) {
      assert.equal(first(await waitFor(api, path, (pod) => first(pod).restartCount !== count)).restartCount, count + 1);
    }
  };
}

async function addEphemeral(api: Api, path: string, names: readonly string[]): Promise<void> {
  const ephemeralContainers = names.map((name) => shell(`echo I am ${name}; ${idle}`, { name }));
  await patch(api, `${path}/ephemeralcontainers`, { spec: { ephemeralContainers } });
  for (const name of names) await logs(api, path, `I am ${name}`, name);
}

const fallback = { terminationMessagePolicy: "FallbackToLogsOnError" };

export const containerLifecycleChecks: Readonly<Record<string, Check>> = {
  "invoke init containers on a RestartAlways": initializes("Always", idle, "Running"),
  "invoke init containers on a RestartNever": initializes("Never", "true", "Succeeded"),
  "init containers fail on a RestartAlways": failsToInitialize("Always", "Pending", 2),
  "init containers fail on a RestartNever": failsToInitialize("Never", "Failed", 0),
  "message as empty": leavesMessage("echo -n log", fallback, ""),
  "message from file": leavesMessage("echo -n log; echo -n file >/dev/termination-log", fallback, "file"),
  "message from log output": leavesMessage("echo -n log; exit 1", fallback, "log"),
  "at a non-default path": leavesMessage("echo -n file >/dev/own", {
    terminationMessagePath: "/dev/own",
    securityContext: { runAsUser: 10000 },
  }, "file"),
  async "run with the expected status"(api, namespace) {
    const cases = [["Always", "Running", 2], ["OnFailure", "Succeeded", 1], ["Never", "Failed", 0]] as const;
    const script = `echo >>/v/runs; case $(wc -l </v/runs) in 1) exit 1;; 2) exit 0;; esac; ${idle}`;
    for (const [restartPolicy, phase, restarts] of cases) {
      const path = await submitPod(api, namespace, restartPolicy.toLowerCase(), {
        restartPolicy,
        volumes,
        containers: [shell(script, { volumeMounts })],
      });
      await waitFor(
        api,
        path,
        (pod) =>
          pod.status.phase === phase && first(pod).restartCount === restarts &&
          isPodReady(pod) === (phase === "Running"),
      );
    }
  },
  async "always fails in a pod"(api, namespace) {
    const path = await submitPod(api, namespace, "p", { restartPolicy: "Never", containers: [shell("false")] });
    assert.partialDeepStrictEqual(first(await waitFor(api, path, hasEnded)).state.terminated, {
      reason: "Error",
      exitCode: 1,
    });
    good(await api.call("DELETE", path), 200, "delete");
    await gone(api, path);
  },
  async "are locally restarted"(api, namespace) {
    const template = { spec: { restartPolicy: "OnFailure", volumes, containers: [failsOnce] } };
    await create(api, namespace, infoOf("jobs"), {
      metadata: { name: "w" },
      spec: { completions: 2, parallelism: 2, template },
    });
    const job = await waitFor(api, pathIn(infoOf("jobs"), namespace, "w"), (it) => conditionOf(it, "Complete"));
    assert.equal(job.status.succeeded, 2);
  },
  async "matching on DisruptionTarget"(api, namespace) {
    await create(api, namespace, infoOf("configmaps"), {
      metadata: { name: "d" },
      data: { SCRIPT: idle.replace("exit", "'exit 1'") },
    });
    const containers = [shell('eval "$SCRIPT"', { envFrom: [{ configMapRef: { name: "d" } }] })];
    const rules = [{ action: "Ignore", onPodConditions: [{ type: "DisruptionTarget" }] }];
    const template = { spec: { restartPolicy: "Never", terminationGracePeriodSeconds: 1, containers } };
    await create(api, namespace, infoOf("jobs"), {
      metadata: { name: "w" },
      spec: { backoffLimit: 0, podFailurePolicy: { rules }, template },
    });
    const { name } =
      (await eventually("a ready pod", async () => (await items(api, namespace, "pods")).find(isPodReady))).metadata;
    await patch(api, `${core(namespace)}/configmaps/d`, { data: { SCRIPT: "true" } });
    const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } };
    good(await api.call("POST", `${core(namespace)}/pods/${name}/eviction`, eviction), 201, "evict");
    const job = await waitFor(api, pathIn(infoOf("jobs"), namespace, "w"), (it) => conditionOf(it, "Complete"));
    assert.equal(job.status.failed ?? 0, 0);
  },
  "poststart exec hook": callsHook("postStart", "exec"),
  "poststart http hook": callsHook("postStart", "httpGet"),
  "prestop exec hook": callsHook("preStop", "exec"),
  "prestop http hook": callsHook("preStop", "httpGet"),
  "*not* be restarted with a /healthz": staysAlive(healthz),
  "*not* be restarted with a exec": staysAlive(catHealth),
  "*not* be restarted with a tcp": staysAlive({ tcpSocket: { port: 8080 } }),
  "should be restarted with a /healthz": isRestarted(healthz, 1),
  "should be restarted with a exec": isRestarted(catHealth, 1),
  async "*not* be restarted with a GRPC"(api, namespace) {
    // The first probe comes late enough for a busy machine to have started the server.
    const container = { livenessProbe: { ...quickly, initialDelaySeconds: 10, grpc: { port: 5000 } } };
    const { path } = await runAgent(api, namespace, "p", { listen: ["grpc:5000"], container });
    await logs(api, path, "health checked");
    await observeProbes();
    assert.partialDeepStrictEqual(first(await read(api, path)), { restartCount: 0, ready: true });
  },
  async "should be restarted with a GRPC"(api, namespace) {
    const container = { livenessProbe: { ...quickly, initialDelaySeconds: 10, grpc: { port: 5001 } } };
    const { path } = await runAgent(api, namespace, "p", { listen: ["grpc:5000"], container });
    await waitFor(api, path, (pod) => first(pod).restartCount === 1);
    const events = await items(api, namespace, "events", "?fieldSelector=reason=Unhealthy");
    assert.ok(events.some(({ message }) => /^Liveness probe failed.*:5001/.test(message)), JSON.stringify(events));
  },
  "monotonically increasing": isRestarted(healthz, 3),
  async "not be ready before initial delay"(api, namespace) {
    const readinessProbe = { ...healthz, initialDelaySeconds: 6, periodSeconds: 1 };
    const pod = await read(
      api,
      await runPod(api, namespace, "p", { containers: [server([8080], { readinessProbe })] }),
    );
    const tookMs = Date.parse(conditionOf(pod, "Ready").lastTransitionTime) -
      Date.parse(first(pod).state.running.startedAt);
    assert.ok(tookMs >= 6_000, `ready after ${tookMs} ms`);
    assert.equal(first(pod).restartCount, 0);
  },
  async "never be ready and never restart"(api, namespace) {
    const readinessProbe = { ...quickly, exec: { command: ["false"] } };
    const path = await submitPod(api, namespace, "p", { containers: [shell(idle, { readinessProbe })] });
    const running = await waitFor(api, path, ({ status }) => status.phase === "Running");
    await observeProbes();
    const pod = await read(api, path);
    assert.partialDeepStrictEqual(first(pod), { restartCount: 0, ready: false });
    assert.equal(conditionOf(pod, "Ready").lastTransitionTime, conditionOf(running, "Ready").lastTransitionTime);
  },
  async "start an ephemeral container"(api, namespace) {
    await addEphemeral(api, await runPod(api, namespace, "p", { containers: [shell(idle)] }), ["a"]);
  },
  async "update the ephemeral containers"(api, namespace) {
    const path = await runPod(api, namespace, "p", { containers: [shell(idle)] });
    await addEphemeral(api, path, ["a"]);
    const pod = await waitFor(
      api,
      `${path}/ephemeralcontainers`,
      ({ status }) => status.ephemeralContainerStatuses?.[0].state.running,
    );
    pod.spec.ephemeralContainers.push(shell(`echo I am b; ${idle}`, { name: "b" }));
    delete pod.metadata.resourceVersion;
    good(await api.call("PUT", `${path}/ephemeralcontainers`, pod), 200, "update");
    await logs(api, path, "I am b", "b");
  },
};
