/** A container's command, environment, user and files, as its process sees them. */
import assert from "node:assert/strict";
import { isPodReady } from "../../../api/pods.ts";
import { parseInteger } from "../../../api/quantity.ts";
import type { Loose } from "../api.ts";
import { createService, echoImage, idle, logs, prints, runOnce, shell } from "../containers.ts";
import { type Check, create, eventually, gone, patch, read, waitFor } from "../helpers.ts";
import { good, infoOf } from "../lifecycle.ts";
import { submitPod } from "../pods.ts";

const echo = (more: Loose) => ({ name: "c", image: echoImage, ...more });
const env = [{ name: "A", value: "one" }, { name: "B", value: "$(A);two" }];
const field = (name: string, fieldPath: string) => ({ name, valueFrom: { fieldRef: { fieldPath } } });
const resource = (name: string, resource: string) => ({ name, valueFrom: { resourceFieldRef: { resource } } });
const limits = [resource("A", "limits.cpu"), resource("B", "limits.memory")];
const volumes = [{ name: "v", emptyDir: {} }];
const subPathMounts = [{ name: "v", mountPath: "/whole" }, { name: "v", mountPath: "/part", subPathExpr: "$(P)/sub" }];
const tokenDirectory = "/var/run/secrets/kubernetes.io/serviceaccount";
const ids = shell("echo $(id -u):$(id -g)");

function printsFields(paths: readonly string[], wanted: (pod: Loose) => string): Check {
  const script = `echo ${paths.map((_, i) => `$F${i}`).join(" ")}`;
  return prints(shell(script, { env: paths.map((path, i) => field(`F${i}`, path)) }), wanted);
}

/** Reads `key` of a ConfigMap or Secret as one variable, or all its keys with each of the prefixes. */
function consumes(kind: "configMap" | "secret", prefixes?: readonly string[]): Check {
  return async (api, namespace) => {
    const data = { [kind === "secret" ? "stringData" : "data"]: { key: "value" } };
    await create(api, namespace, infoOf(`${kind.toLowerCase()}s`), { metadata: { name: "d" }, ...data });
    const source = prefixes === undefined
      ? { env: [{ name: "key", valueFrom: { [`${kind}KeyRef`]: { name: "d", key: "key" } } }] }
      : { envFrom: prefixes.map((prefix) => ({ prefix, [`${kind}Ref`]: { name: "d" } })) };
    const { output } = await runOnce(api, namespace, shell("", { command: ["env"], ...source }));
    for (const prefix of prefixes ?? [""]) assert.ok(output.split(" ").includes(`${prefix}key=value`), output);
  };
}

function refusesSubPath(subPathExpr: string): Check {
  return async (api, namespace) => {
    const more = {
      env: [{ name: "P", value: subPathExpr }],
      volumeMounts: [{ name: "v", mountPath: "/v", subPathExpr: "$(P)" }],
    };
    const path = await submitPod(api, namespace, "p", { volumes, containers: [shell(idle, more)] });
    await waitFor(api, path, isMisconfigured);
    good(await api.call("DELETE", path), 200, "delete");
    await gone(api, path);
  };
}

function isMisconfigured({ status }: Loose): boolean {
  return status.containerStatuses?.[0].state.waiting?.reason === "CreateContainerConfigError";
}

function reviewsToken(file: string, audiences: string[] | undefined, more: Loose, spec: Loose = {}): Check {
  return async (api, namespace) => {
    const { output: token } = await runOnce(api, namespace, shell(`cat ${file}`, more), spec);
    const review = await api.call("POST", "/apis/authentication.k8s.io/v1/tokenreviews", {
      spec: { token, audiences },
    });
    assert.equal(good(review, 201, "review").status.user.username, `system:serviceaccount:${namespace}:default`);
  };
}

export const containerConfigChecks: Readonly<Record<string, Check>> = {
  "use the image defaults": prints(echo({}), "entry default"),
  "default arguments (container cmd)": prints(echo({ args: ["own"] }), "entry own"),
  "default command (container entrypoint)": prints(echo({ command: ["echo", "own"] }), "own"),
  "default command and arguments": prints(echo({ command: ["echo", "own"], args: ["too"] }), "own too"),
  "composing env vars": prints(shell("echo $B", { env }), "one;two"),
  "values in a container's args": prints(echo({ env, args: ["$(A)"] }), "entry one"),
  "values in a container's command": prints(echo({ env, command: ["echo", "$(A)"] }), "one"),
  "allow substituting values in a volume subpath": prints(
    shell("ls /whole/one", { env: [{ name: "P", value: "one" }], volumeMounts: subPathMounts }),
    "sub",
    { volumes },
  ),
  "writing subpaths in container": prints(
    shell("echo text >/whole/one/sub/f; cat /part/f", {
      env: [{ name: "P", value: "one" }],
      volumeMounts: subPathMounts,
    }),
    "text",
    { volumes },
  ),
  "subpath with absolute path": refusesSubPath("/tmp"),
  "subpath with backticks": refusesSubPath(".."),
  async "failing subpath expansion can be modified"(api, namespace) {
    const containers = [shell(idle, { env: [field("P", "metadata.annotations['p']")], volumeMounts: subPathMounts })];
    const path = await submitPod(api, namespace, "p", { volumes, containers }, { annotations: { p: "/absolute" } });
    await waitFor(api, path, isMisconfigured);
    await patch(api, path, { metadata: { annotations: { p: "relative" } } });
    await waitFor(api, path, isPodReady);
  },
  "ConfigMap should be consumable via environment variable": consumes("configMap"),
  "ConfigMap should be consumable via the environment": consumes("configMap", ["", "p_"]),
  "ConfigMap should be consumable as": consumes("configMap", ["1-", "$_", "p."]),
  "Secrets should be consumable from pods in env vars": consumes("secret"),
  "Secrets should be consumable via the environment": consumes("secret", ["", "p_"]),
  "Secrets should be consumable as": consumes("secret", ["1-", "$_", "p."]),
  "host IP as an env var": printsFields(["status.hostIP"], ({ status }) => status.hostIP),
  "hostIPs as an env var": printsFields(
    ["status.hostIPs"],
    ({ status }) => status.hostIPs.map(({ ip }: Loose) => ip).join(),
  ),
  "pod UID as env vars": printsFields(["metadata.uid"], ({ metadata }) => metadata.uid),
  "namespace and IP address as env vars": printsFields(
    ["metadata.name", "metadata.namespace", "status.podIP"],
    ({ metadata, status }) => `${metadata.name} ${metadata.namespace} ${status.podIP}`,
  ),
  "requests.cpu/memory as env vars": prints(
    shell("echo $A $B $C $D", {
      env: [...limits, resource("C", "requests.cpu"), resource("D", "requests.memory")],
      resources: { requests: { cpu: "250m", memory: "32Mi" }, limits: { cpu: "1250m", memory: "64Mi" } },
    }),
    "2 67108864 1 33554432",
  ),
  async "limits.cpu/memory from node allocatable"(api, namespace) {
    const { output, pod } = await runOnce(api, namespace, shell("echo $A $B", { env: limits }));
    const { cpu, memory } = (await read(api, `/api/v1/nodes/${pod.spec.nodeName}`)).status.allocatable;
    assert.equal(output, `${parseInteger(cpu)} ${parseInteger(memory)}`);
  },
  async "environment variables for services"(api, namespace) {
    const { spec } = await createService(api, namespace);
    const container = shell("echo $S_SERVICE_HOST $S_SERVICE_PORT $S_PORT_80_TCP");
    // The kubelet may learn of the pod before the Service.
    await eventually(
      "the variables",
      async () =>
        (await runOnce(api, namespace, container)).output === `${spec.clusterIP} 80 tcp://${spec.clusterIP}:80`,
    );
  },
  "with uid 65534": prints(shell("id -u", { securityContext: { runAsUser: 65534 } }), "65534"),
  "support pod.Spec.SecurityContext.RunAsUser": prints(ids, "1001:2002", {
    securityContext: { runAsUser: 1001, runAsGroup: 2002 },
  }),
  "support container.SecurityContext.RunAsUser": prints(
    { ...ids, securityContext: { runAsUser: 3, runAsGroup: 4 } },
    "3:4",
    { securityContext: { runAsUser: 1001, runAsGroup: 2002 } },
  ),
  "unprivileged when false": prints(
    shell("ip link set lo mtu 1400 2>&1 | grep -o 'not permitted'", { securityContext: { privileged: false } }),
    "not permitted",
  ),
  "not allow privilege escalation": prints(
    shell("grep NoNewPrivs /proc/self/status", {
      securityContext: { runAsUser: 1000, allowPrivilegeEscalation: false },
    }),
    "NoNewPrivs: 1",
  ),
  "with writable rootfs": prints(
    shell("echo text >/f; cat /f", { securityContext: { readOnlyRootFilesystem: false } }),
    "text",
  ),
  "not write to root filesystem": prints(
    shell("touch /f 2>&1 | grep -o Read-only", { securityContext: { readOnlyRootFilesystem: true } }),
    "Read-only",
  ),
  "should support sysctls": prints(shell("cat /proc/sys/kernel/shm_rmid_forced"), "1", {
    securityContext: { sysctls: [{ name: "kernel.shm_rmid_forced", value: "1" }] },
  }),
  "print the output to logs": prints(shell("echo out; sleep 0.2; echo err >&2"), "out err"),
  "with hostAliases": prints(shell("grep 192.0.2.1 /etc/hosts"), "192.0.2.1 a b", {
    hostAliases: [{ ip: "192.0.2.1", hostnames: ["a", "b"] }],
  }),
  "/etc/hosts entries for the cluster": prints(
    shell("grep own /etc/hosts"),
    ({ metadata, status }) => `${status.podIP} own.sub.${metadata.namespace}.svc.cluster.local own`,
    { hostname: "own", subdomain: "sub" },
  ),
  async "kubelet managed /etc/hosts"(api, namespace) {
    const volumes = [{ name: "v", hostPath: { path: "/etc/hosts", type: "File" } }];
    const firstLine = async (mountPath: string, script: string, hostNetwork = false) =>
      (await runOnce(api, namespace, shell(script, { volumeMounts: [{ name: "v", mountPath }] }), {
        volumes,
        hostNetwork,
      })).output;
    const managed = "# Kubernetes-managed hosts file.";
    const original = await firstLine("/original", "head -1 /original");
    assert.equal(await firstLine("/original", "head -1 /etc/hosts"), managed);
    assert.equal(await firstLine("/etc/hosts", "head -1 /etc/hosts"), original);
    const onHost = await firstLine("/original", "head -2 /etc/hosts", true);
    assert.ok(!onHost.startsWith(managed) && onHost.includes(original), onHost);
  },
  "configurable pod DNS nameservers": prints(
    shell("sort /etc/resolv.conf"),
    "nameserver 192.0.2.53 search own.example",
    {
      dnsPolicy: "None",
      dnsConfig: { nameservers: ["192.0.2.53"], searches: ["own.example"] },
    },
  ),
  async "image volume"(api, namespace, { registryImage }) {
    const volumes = [{ name: "v", image: { reference: registryImage, pullPolicy: "Always" } }];
    const container = shell("cat /v/data/file; touch /v/new 2>&1 | grep -o Read-only", {
      volumeMounts: [{ name: "v", mountPath: "/v" }],
    });
    assert.equal((await runOnce(api, namespace, container, { volumes })).output, "pulled Read-only");
  },
  async "mount an API token into pods"(api, namespace, around) {
    await reviewsToken(`${tokenDirectory}/token`, undefined, {})(api, namespace, around);
    const { data } = await read(api, `/api/v1/namespaces/${namespace}/configmaps/kube-root-ca.crt`);
    const { output } = await runOnce(api, namespace, shell(`cd ${tokenDirectory}; cat namespace; echo; cat ca.crt`));
    assert.equal(output, `${namespace} ${data["ca.crt"].trim().replace(/\s+/g, " ")}`);
  },
  "mount projected service account token": reviewsToken("/t/token", ["own"], {
    volumeMounts: [{ name: "t", mountPath: "/t" }],
  }, {
    volumes: [{ name: "t", projected: { sources: [{ serviceAccountToken: { path: "token", audience: "own" } }] } }],
  }),
  async "retrieve and filter logs"(api, namespace, { kubectl }) {
    const path = await submitPod(api, namespace, "p", { containers: [shell(`echo first; echo last; ${idle}`)] });
    await logs(api, path, "last");
    const shown = async (...flags: string[]) => (await kubectl.run(["-n", namespace, "logs", "p", ...flags])).stdout;
    assert.equal(await shown("--since=24h"), "first\nlast\n");
    assert.equal(await shown("--limit-bytes=1"), "f");
    assert.match(await shown("--tail=1", "--timestamps"), /^\d{4}-\d\d-\d\dT[\d:.]+Z last\n$/);
    await new Promise((resolve) => setTimeout(resolve, 2_000));
    assert.equal(await shown("--since=1s"), "");
  },
};
