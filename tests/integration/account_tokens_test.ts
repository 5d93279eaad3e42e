import assert from "node:assert/strict";
import { secrets } from "../../api/resources.ts";
import { until } from "../../apiserver/testing.ts";
import { World } from "./controllers_world.ts";

Deno.test("a ServiceAccount token Secret gets a working token, and is deleted with its ServiceAccount", async () => {
  await using world = await World.begin();
  const { server } = world;
  const base = "/api/v1/namespaces/default";
  await server.post(`${base}/serviceaccounts`, { metadata: { name: "robot" } });
  await server.post(`${base}/secrets`, {
    metadata: { name: "key", annotations: { "kubernetes.io/service-account.name": "robot" } },
    type: "kubernetes.io/service-account-token",
  });
  const look = () => world.pass(100).then(() => server.get(`${base}/secrets/key`));
  const { data } = (await until(look, ({ body }) => body.data !== undefined)).body;
  assert.deepEqual([atob(data["ca.crt"]), atob(data.namespace)], ["CA", "default"]);
  const { body } = await server.post("/apis/authentication.k8s.io/v1/tokenreviews", {
    spec: { token: atob(data.token) },
  });
  assert.equal(body.status.user.username, "system:serviceaccount:default:robot");
  await server.delete(`${base}/serviceaccounts/robot`);
  await until(look, ({ code }) => code === 404);
});

Deno.test("a token Secret that was filled while the clock was ahead gets a working token once the clock is set back", async () => {
  await using world = await World.begin();
  const { server } = world;
  const base = "/api/v1/namespaces/default";
  await server.post(`${base}/serviceaccounts`, { metadata: { name: "robot" } });
  const rightNow = server.time.now.bind(server.time);
  server.time.now = () => rightNow() + 7_200_000;
  await server.post(`${base}/secrets`, {
    metadata: { name: "key", annotations: { "kubernetes.io/service-account.name": "robot" } },
    type: "kubernetes.io/service-account-token",
  });
  const look = () => world.pass(500).then(() => server.get(`${base}/secrets/key`));
  const future = (await until(look, ({ body }) => body.data !== undefined)).body.data.token;
  server.time.now = rightNow;
  const token = atob((await until(look, ({ body }) => body.data.token !== future)).body.data.token);
  const { body } = await server.post("/apis/authentication.k8s.io/v1/tokenreviews", { spec: { token } });
  assert.equal(body.status.authenticated, true);
});

Deno.test("an unused legacy ServiceAccount token is invalidated after a year and deleted after two; other tokens stay", async () => {
  await using world = await World.begin();
  const { server } = world;
  const base = "/api/v1/namespaces/default";
  const listed = ["forgotten", "mounted", "revived", "used"];
  const all = [...listed, "with-no-listing"];
  const read = async (name: string) => (await server.get(`${base}/secrets/${name}`)).body;
  const labelOf = async (name: string, which: string) =>
    (await read(name)).metadata.labels?.[`kubernetes.io/legacy-token-${which}`];
  const review = async (name: string) =>
    (await server.post("/apis/authentication.k8s.io/v1/tokenreviews", {
      spec: { token: atob((await read(name)).data.token) },
    })).body.status;
  /** A running manager would take the new date for a step of its clock, which ages nothing. So a new one starts. */
  async function setDate(day: string): Promise<void> {
    const stopping = [...world.managers.values()].map(({ component }) => component.stop());
    await world.pass(1_000);
    await Promise.all(stopping);
    const offsetMs = Date.parse(day) - server.time.monotonic();
    server.time.now = () => server.time.monotonic() + offsetMs;
    await world.startManager(`cm-${day}`);
    await world.pass(1_000);
  }
  await server.post(`${base}/serviceaccounts`, {
    metadata: { name: "robot" },
    secrets: listed.map((name) => ({ name })),
  });
  await server.post(`${base}/pods`, {
    metadata: { name: "p" },
    spec: {
      serviceAccountName: "robot",
      containers: [{ name: "c", image: "i", envFrom: [{ secretRef: { name: "mounted" } }] }],
    },
  });
  for (const name of all) {
    const metadata = { name, annotations: { "kubernetes.io/service-account.name": "robot" } };
    await server.post(`${base}/secrets`, { metadata, type: "kubernetes.io/service-account-token" });
    await until(
      () => world.pass(100).then(() => server.get(`${base}/secrets/${name}`)),
      ({ body }) => body.data !== undefined,
    );
  }
  await setDate("2027-01-01");
  assert.equal((await review("used")).authenticated, true);
  assert.equal(await labelOf("used", "last-used"), "2027-01-01");
  await setDate("2027-01-02");
  assert.deepEqual(await Promise.all(all.map((name) => labelOf(name, "invalid-since"))), [
    "2027-01-02",
    undefined,
    "2027-01-02",
    undefined,
    undefined,
  ]);
  await setDate("2027-06-01");
  assert.match((await review("revived")).error, /default\/revived .* has been marked invalid/);
  await setDate("2028-01-03");
  assert.deepEqual((await world.list(secrets, "default")).map(({ metadata }) => metadata?.name), all.slice(1));
});
