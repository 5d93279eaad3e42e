/** The routes by which the apiserver leads to a container: the proxy subresources and WebSockets. */
import assert from "node:assert/strict";
import { fromUtf8 } from "../../../base/bytes.ts";
import { createAuthority } from "../../../cluster/host/authority/mod.ts";
import { runAgent } from "../agent.ts";
import type { Api } from "../api.ts";
import { createService, idle, logs, shell } from "../containers.ts";
import { type Check, core, eventually, gone, items, read } from "../helpers.ts";
import { good } from "../lifecycle.ts";
import { runPod } from "../pods.ts";
import { succeeded } from "./kubectl.ts";

const methods = ["DELETE", "GET", "HEAD", "OPTIONS", "PATCH", "POST", "PUT"];
const guestbook = new URL("../../../examples/guestbook.yaml", import.meta.url).pathname;

function isServed(api: Api, path: string): Promise<unknown> {
  return eventually(`${path} is served`, async () => (await api.call("GET", path)).code === 200);
}

/** Sends every method to a pod and to its Service, without naming a port. */
function proxiesMethods(subPath: string): Check {
  return async (api, namespace) => {
    await createService(api, namespace, { ports: [{ port: 80 }] });
    const pod = await runAgent(api, namespace, "server", { port: 80 });
    const service = `${core(namespace)}/services/s`;
    await isServed(api, `${service}/proxy/`);
    for (const target of [pod.path, service]) {
      for (const method of methods) {
        const reply = await api.call(method, `${target}/proxy${subPath}?method=${method}`);
        const what = `${method} ${target}`;
        if (subPath === "" && (method === "GET" || method === "HEAD")) {
          good(reply, 301, what);
          assert.equal(reply.headers.get("location"), `${target}/proxy/?method=${method}`);
        } else assert.equal(good(reply, 200, what), method === "HEAD" ? "" : `server 80 ${method} ${subPath || "/"}`);
      }
    }
  };
}

export const containerAccessChecks: Readonly<Record<string, Check>> = {
  "pod and service Proxy": proxiesMethods(""),
  "pod and service ProxyWithPath": proxiesMethods("/some/path"),
  async "proxy through a service and a pod"(api, namespace) {
    const authority = await createAuthority("untrusted");
    const { cert, key } = await authority.issue({ commonName: "other", names: ["other.example"], usage: "server" });
    const targets = { a: "named", b: 162, c: "named-tls", d: 462 };
    const ports = Object.entries(targets).map(([name, targetPort], i) => ({ name, port: 80 + i, targetPort }));
    await createService(api, namespace, { ports });
    await runAgent(api, namespace, "server", {
      listen: ["http:160", "http:162", "https:460", "https:462"],
      container: {
        env: [{ name: "CERT", value: cert }, { name: "KEY", value: key }],
        ports: [{ name: "named", containerPort: 160 }, { name: "named-tls", containerPort: 460 }],
      },
    });
    await isServed(api, `${core(namespace)}/services/s:a/proxy/`);
    const wanted = {
      "services/s:a": 160,
      "services/http:s:a": 160,
      "services/s:b": 162,
      "services/https:s:c": 460,
      "services/https:s:d": 462,
      "pods/server": 160,
      "pods/server:162": 162,
      "pods/http:server:162": 162,
      "pods/https:server:460": 460,
    };
    await Promise.all(
      Object.entries(wanted).map(async ([target, port]) => {
        const prefix = `${core(namespace)}/${target}/proxy`;
        assert.equal(await read(api, `${prefix}/`), `server ${port} GET /`, target);
        assert.equal(await read(api, `${prefix}/page`), `<a href="${prefix}/link">a</a>`);
      }),
    );
  },
  async "execution over websockets"(api, namespace, { readWebSocket }) {
    const path = await runPod(api, namespace, "p", { containers: [shell(idle)] });
    const query = "stdout=1&stderr=1&container=c&command=echo&command=remote";
    const messages = await readWebSocket?.(`${path}/exec?${query}`, "channel.k8s.io") ?? [];
    const onChannel = (channel: number) =>
      messages.filter((it) => it[0] === channel).map((it) => fromUtf8(it.subarray(1))).join("");
    assert.deepEqual([1, 2, 3].map(onChannel), ["remote\n", "", ""]);
  },
  async "logs from the container over websockets"(api, namespace, { readWebSocket }) {
    const path = await runPod(api, namespace, "p", { containers: [shell(`echo alive; ${idle}`)] });
    await logs(api, path, "alive");
    const messages = await readWebSocket?.(`${path}/log?container=c`, "binary.k8s.io") ?? [];
    assert.equal(messages.map((it) => fromUtf8(it)).join(""), "alive\n");
  },
  async "Guestbook application"(api, namespace, { kubectl }) {
    succeeded(await kubectl.run(["-n", namespace, "create", "-f", guestbook]), "create");
    const wait = ["-n", namespace, "wait", "deployments", "--all", "--for=condition=Available", "--timeout=120s"];
    succeeded(await kubectl.run(wait), "wait");
    const entries = `${core(namespace)}/services/guestbook:http/proxy/api/entries`;
    await isServed(api, entries);
    const { code } = await api.call("POST", entries, { text: "an entry" });
    assert.equal(code, 201);
    await eventually(
      "a follower has the entry",
      async () => JSON.stringify(await read(api, entries)).includes("an entry"),
    );
    const pods = await items(api, namespace, "pods");
    assert.equal(pods.length, 6);
    succeeded(await kubectl.run(["-n", namespace, "delete", "-f", guestbook]), "delete");
    for (const { metadata } of pods) await gone(api, `${core(namespace)}/pods/${metadata.name}`);
  },
};
