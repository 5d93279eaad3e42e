/** DNS, Services and the pod network, as seen from real containers on two nodes. */
import assert from "node:assert/strict";
import { isPodReady } from "../../../api/pods.ts";
import type { Api, Loose } from "../api.ts";
import { answers, createService, get, runOnce, runServer, server, shell } from "../containers.ts";
import { type Check, core, create, eventually, items, patch, read, update, waitFor } from "../helpers.ts";
import { good, infoOf } from "../lifecycle.ts";

const domain = (namespace: string) => `${namespace}.svc.cluster.local`;
const lookUp = (name: string, type = "a") => `nslookup -type=${type} ${name}.`;
const external = (externalName: string) => ({
  type: "ExternalName",
  externalName,
  selector: undefined,
  ports: undefined,
});
const twoPorts = [{ name: "a", port: 80, targetPort: 8080 }, { name: "b", port: 81, targetPort: 8081 }];

/** Returns the addresses of a Service: its name, its cluster IP, and its node port on every node. */
async function addressesOf(api: Api, { spec }: Loose): Promise<string[]> {
  const nodes = spec.type === "NodePort" ? await items(api, "", "nodes") : [];
  const ips = nodes.map(({ status }) => status.addresses.find(({ type }: Loose) => type === "InternalIP").address);
  return ["s", spec.clusterIP, ...ips.map((ip) => `${ip}:${spec.ports[0].nodePort}`)];
}

async function serves(api: Api, namespace: string, service: Loose): Promise<void> {
  await answers(api, namespace, Object.fromEntries((await addressesOf(api, service)).map((it) => [get(it), "server"])));
}

function fromExternalName(type: string): Check {
  return async (api, namespace) => {
    await runServer(api, namespace);
    assert.ok(!(await createService(api, namespace, external("a.example"))).spec.clusterIP);
    const spec = { type, externalName: null, selector: { app: "server" }, ports: twoPorts.slice(0, 1) };
    await serves(api, namespace, await patch(api, `${core(namespace)}/services/s`, { spec }));
  };
}

function toExternalName(type: string): Check {
  return async (api, namespace) => {
    await createService(api, namespace, { type });
    const target = await createService(api, namespace, {}, "target");
    const { spec } = await update(api, `${core(namespace)}/services/s`, ({ spec }) => {
      Object.assign(spec, { type: "ExternalName", externalName: `target.${domain(namespace)}`, clusterIP: "" });
      delete spec.ports[0].nodePort;
    });
    assert.ok(!spec.clusterIP && !spec.ports[0].nodePort);
    await answers(api, namespace, { [lookUp(`s.${domain(namespace)}`)]: target.spec.clusterIP });
  };
}

/** Sets each affinity in turn, and counts the backends that answer 30 requests of one client. */
function keepsAffinity(type: string, affinities: readonly string[]): Check {
  return async (api, namespace) => {
    await Promise.all(["server-1", "server-2"].map((name) => runServer(api, namespace, name)));
    const address =
      (await addressesOf(api, await createService(api, namespace, { type, sessionAffinity: affinities[0] }))).at(-1);
    await waitFor(api, `${core(namespace)}/endpoints/s`, ({ subsets }) => subsets?.[0].addresses?.length === 2);
    const client = shell(`for i in $(seq 30); do ${get(address ?? "")} || echo failed; done`);
    for (const sessionAffinity of affinities) {
      await patch(api, `${core(namespace)}/services/s`, { spec: { sessionAffinity } });
      await eventually(`the affinity ${sessionAffinity}`, async () => {
        const seen = new Set((await runOnce(api, namespace, client)).output.split(" "));
        return !seen.has("failed") && seen.size === (sessionAffinity === "None" ? 2 : 1);
      });
    }
  };
}

function reachesPods(clientSpec: Loose): Check {
  return async (api, namespace) => {
    const wanted: Record<string, string> = {};
    for (const nodeName of ["worker-1", "worker-2"]) {
      wanted[get(`${(await runServer(api, namespace, nodeName, { nodeName })).status.podIP}:8080`)] = nodeName;
    }
    await answers(api, namespace, wanted, clientSpec);
  };
}

function servesReplicas(resource: string): Check {
  return async (api, namespace) => {
    const labels = { app: "w" };
    const selector = resource === "replicasets" ? { matchLabels: labels } : labels;
    const template = { metadata: { labels }, spec: { containers: [server()] } };
    await create(api, namespace, infoOf(resource), {
      metadata: { name: "w" },
      spec: { replicas: 2, selector, template },
    });
    const pods = await eventually("two ready pods", async () => {
      const ready = (await items(api, namespace, "pods")).filter(isPodReady);
      return ready.length === 2 && ready;
    });
    for (const { metadata: { name } } of pods) {
      assert.equal(await read(api, `${core(namespace)}/pods/${name}:8080/proxy/`), `${name}\n`);
    }
  };
}

/** Gives a Service without a selector one EndpointSlice for each port, with the pod of that name. */
function slicedOver(names: readonly [string, string]): Check {
  return async (api, namespace) => {
    await createService(api, namespace, { selector: undefined, ports: twoPorts });
    const ips: Record<string, string> = {};
    for (const [i, name] of names.entries()) {
      ips[name] ??= (await runServer(api, namespace, name, { containers: [server([8080, 8081])] })).status.podIP;
      await create(api, namespace, infoOf("endpointslices"), {
        metadata: { name: `s-${i}`, labels: { "kubernetes.io/service-name": "s" } },
        addressType: "IPv4",
        endpoints: [{ addresses: [ips[name]] }],
        ports: [{ name: twoPorts[i]?.name, port: 8080 + i }],
      });
    }
    await answers(api, namespace, { [get("s:80")]: names[0], [get("s:81")]: names[1] });
  };
}

export const containerNetworkChecks: Readonly<Record<string, Check>> = {
  async "DNS for the cluster"(api, namespace) {
    const { spec } = await read(api, `${core("default")}/services/kubernetes`);
    await answers(api, namespace, { [lookUp(`kubernetes.${domain("default")}`)]: `Address: ${spec.clusterIP}` });
  },
  async "DNS for services"(api, namespace) {
    const { status } = await runServer(api, namespace);
    const { spec } = await createService(api, namespace);
    await createService(api, namespace, { clusterIP: "None" }, "headless");
    await answers(api, namespace, {
      [lookUp(`s.${domain(namespace)}`)]: spec.clusterIP,
      [lookUp(`headless.${domain(namespace)}`)]: status.podIP,
      [lookUp(`_http._tcp.s.${domain(namespace)}`, "srv")]: ` 80 s.${domain(namespace)}`,
      [lookUp(`${spec.clusterIP.split(".").reverse().join(".")}.in-addr.arpa`, "ptr")]: `s.${domain(namespace)}`,
    });
  },
  async "partial qualified names"(api, namespace) {
    await runServer(api, namespace);
    await createService(api, namespace);
    await answers(
      api,
      namespace,
      Object.fromEntries(["s", `s.${namespace}`, `s.${namespace}.svc`].map((it) => [get(it), "server"])),
    );
  },
  async "DNS of a pod's hostname and subdomain"(api, namespace) {
    await createService(api, namespace, { clusterIP: "None" });
    const { status } = await runServer(api, namespace, "server", { hostname: "own", subdomain: "s" });
    await answers(api, namespace, {
      [lookUp(`own.s.${domain(namespace)}`)]: status.podIP,
      [get(`${status.podIP}:8080`)]: "own",
    });
  },
  async "DNS for ExternalName services"(api, namespace) {
    const name = `s.${domain(namespace)}`;
    await createService(api, namespace, external("a.example"));
    await answers(api, namespace, { [lookUp(name, "cname")]: "a.example" });
    await patch(api, `${core(namespace)}/services/s`, { spec: { externalName: "b.example" } });
    await answers(api, namespace, { [lookUp(name, "cname")]: "b.example" });
    const { spec } = await patch(api, `${core(namespace)}/services/s`, {
      spec: { type: "ClusterIP", ports: twoPorts },
    });
    await answers(api, namespace, { [lookUp(name)]: spec.clusterIP });
  },
  "from ExternalName to ClusterIP": fromExternalName("ClusterIP"),
  "from ExternalName to NodePort": fromExternalName("NodePort"),
  "from ClusterIP to ExternalName": toExternalName("ClusterIP"),
  "from NodePort to ExternalName": toExternalName("NodePort"),
  async "functioning NodePort service"(api, namespace) {
    await runServer(api, namespace);
    await serves(api, namespace, await createService(api, namespace, { type: "NodePort" }));
  },
  async "basic endpoint from pods"(api, namespace) {
    await createService(api, namespace);
    for (const name of ["first", "second"]) {
      await runServer(api, namespace, name);
      await answers(api, namespace, { [get("s")]: name });
      good(await api.call("DELETE", `${core(namespace)}/pods/${name}`), 200, "delete");
      await waitFor(api, `${core(namespace)}/endpoints/s`, ({ subsets }) => !subsets?.length);
    }
  },
  async "multiport endpoints from pods"(api, namespace) {
    await createService(api, namespace, { ports: twoPorts.map((it) => ({ ...it, targetPort: it.name })) });
    for (const { name, targetPort } of twoPorts) {
      await runServer(api, namespace, `only-${name}`, {
        containers: [server([targetPort], { ports: [{ name, containerPort: targetPort }] })],
      });
    }
    await answers(api, namespace, { [get("s:80")]: "only-a", [get("s:81")]: "only-b" });
  },
  "affinity work for service with type clusterIP": keepsAffinity("ClusterIP", ["ClientIP"]),
  "affinity work for NodePort": keepsAffinity("NodePort", ["ClientIP"]),
  "switch session affinity for service with type clusterIP": keepsAffinity("ClusterIP", ["None", "ClientIP"]),
  "switch session affinity for NodePort": keepsAffinity("NodePort", ["None", "ClientIP"]),
  "multiple endpoint IPs specified": slicedOver(["first", "second"]),
  "multiple ports specified": slicedOver(["first", "first"]),
  "intra-pod communication: http": reachesPods({}),
  "node-pod communication: http": reachesPods({ hostNetwork: true }),
  "ReplicaSet should serve a basic image": servesReplicas("replicasets"),
  "ReplicationController should serve a basic image": servesReplicas("replicationcontrollers"),
};
