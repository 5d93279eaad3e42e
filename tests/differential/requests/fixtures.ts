import type { ApiRequest, Server } from "../servers.ts";
import { request } from "./case.ts";

/** Nothing in this namespace changes after `createFixtures`. */
export const core = "/api/v1/namespaces/requests";
export const apps = "/apis/apps/v1/namespaces/requests";
export const scratch = "/api/v1/namespaces/requests-scratch";
export const scratchApps = "/apis/apps/v1/namespaces/requests-scratch";
export const csrs = "/apis/certificates.k8s.io/v1/certificatesigningrequests";

const labels = { app: "a" };
const containers = [{ name: "c", image: "image:1" }];
const template = { metadata: { labels }, spec: { containers } };

export function deployment(name: string, spec: object = {}) {
  return { metadata: { name }, spec: { replicas: 2, selector: { matchLabels: labels }, template, ...spec } };
}

export function pod(name: string, spec: object = {}, metadata: object = {}) {
  return { metadata: { name, ...metadata }, spec: { containers, automountServiceAccountToken: false, ...spec } };
}

let counter = 0;

/** A name that no other case uses. */
export function uniqueName(): string {
  return `case-${++counter}`;
}

function objects(): ApiRequest[] {
  const post = (path: string, body: object) => request("POST", `${path}?fieldManager=fixture`, body);
  const configMap = (name: string, metadata: object) =>
    post(`${core}/configmaps`, { metadata: { name, ...metadata }, data: { k: "v" } });
  const env = [{ name: "A", value: "1" }, { name: "B", value: "2" }];
  const two = [{ name: "c", image: "image:1", env, args: ["x", "y"] }, { name: "d", image: "image:2" }];
  const budget = (name: string, app: string) =>
    post("/apis/policy/v1/namespaces/requests/poddisruptionbudgets", {
      metadata: { name },
      spec: { minAvailable: 1, selector: { matchLabels: { app } } },
    });
  return [
    ...["requests", "requests-scratch"].flatMap((name) => [
      post("/api/v1/namespaces", { metadata: { name } }),
      post(`/api/v1/namespaces/${name}/serviceaccounts`, { metadata: { name: "default" } }),
    ]),
    configMap("a", { labels: { tier: "web", rank: "1" } }),
    configMap("b", { labels: { tier: "db", rank: "2", "example.com/x": "" } }),
    configMap("c", { finalizers: ["example.com/a", "example.com/b"] }),
    post(`${core}/secrets`, { metadata: { name: "a" } }),
    post(`${core}/services`, { metadata: { name: "a" }, spec: { type: "ExternalName", externalName: "example.com" } }),
    post(`${core}/podtemplates`, { metadata: { name: "a" }, template: { spec: { containers: two } } }),
    post(`${core}/pods`, pod("unbound")),
    post(`${core}/pods`, pod("bound", { nodeName: "requests-absent" })),
    post(`${core}/pods`, pod("gated", { schedulingGates: [{ name: "example.com/gate" }] })),
    ...["guarded", "twice"].flatMap((app) => [
      post(`${core}/pods`, pod(app, { nodeName: "requests-absent" }, { labels: { app } })),
      request("PATCH", `${core}/pods/${app}/status`, { status: { phase: "Running" } }),
      budget(app, app),
    ]),
    budget("again", "twice"),
    post(`${core}/replicationcontrollers`, { metadata: { name: "a" }, spec: { template } }),
    post(`${apps}/deployments`, deployment("a")),
    post(`${apps}/replicasets`, deployment("a")),
    post(`${apps}/statefulsets`, deployment("a")),
    post("/apis/batch/v1/namespaces/requests/jobs", {
      metadata: { name: "a" },
      spec: { template: { spec: { containers, restartPolicy: "Never" } } },
    }),
    post("/apis/coordination.k8s.io/v1/namespaces/requests/leases", { metadata: { name: "a" } }),
    post(csrs, {
      metadata: { name: "requests" },
      spec: { request: btoa(signingRequest), signerName: "example.com/signer", usages: ["client auth"] },
    }),
  ];
}

export async function createFixtures(server: Server): Promise<void> {
  for (const each of objects()) {
    const { code, body } = await server.send(each);
    if (code >= 400) throw new Error(`Cannot create the fixture at ${each.path}: ${JSON.stringify(body)}`);
  }
}

const signingRequest = `-----BEGIN CERTIFICATE REQUEST-----
MIHNMHUCAQAwEzERMA8GA1UEAwwIcmVxdWVzdHMwWTATBgcqhkjOPQIBBggqhkjO
PQMBBwNCAARnE4KyQ6IgK4JMe8BUAmHmUk8/RiGNU/AgwgfJZqpl0irZqNFvh9hI
bmSQ3fpUcoc4IfLW0TnjR13Lya0VHU2woAAwCgYIKoZIzj0EAwIDSAAwRQIhALqI
Qlq/73t5VFK9eds3Kz5Ko968lDNuLZGI6IJZv4RJAiAJQR5BLuTJE8KId8GBoXj7
iNVCyTTiXH4jWHb4KJsvYw==
-----END CERTIFICATE REQUEST-----
`;
