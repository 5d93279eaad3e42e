import { deepStrictEqual as equal, match, rejects } from "node:assert/strict";
import { jobs, nodes, pods } from "../../../api/resources.ts";
import { hollowNodeLabel } from "../../../api/simulated.ts";
import { utf8 } from "../../../base/bytes.ts";
import type { WebSocketChannel } from "../../../platform/mod.ts";
import { RunLogs } from "../observers/run_logs.ts";
import { readiness, ScriptedCluster } from "../run/testing.ts";
import { UserCommands } from "./user_commands.ts";

/** The Service db selects the running pods a, b and c, of which only b is ready. Their nodes have their names. */
async function start() {
  const cluster = await ScriptedCluster.start();
  const { subject, view, time } = cluster;
  await cluster.putService("db", { selector: { app: "db" } });
  for (const name of ["c", "b", "a"]) {
    await cluster.putServer(name, "", name);
    const status = { phase: "Running", ...readiness(name === "b").status };
    await cluster.put(pods, name, { metadata: { labels: { app: "db" } }, status });
  }
  const sessions: string[] = [];
  /** Each message of a session begins with the number of its channel. Null refuses the session. */
  let messages: readonly string[] | null = [];
  async function webSocket(path: string): Promise<Partial<WebSocketChannel>> {
    sessions.push(path);
    if (messages === null) throw new Error("refused");
    const channel: Partial<WebSocketChannel> = { close() {} };
    time.schedule(1, () => {
      for (const text of messages ?? []) channel.onMessage?.(Uint8Array.of(Number(text[0]), ...utf8(text.slice(1))));
      if (messages?.length) Reflect.apply(channel.onClose ?? (() => {}), channel, []);
    });
    return channel;
  }
  Object.assign(subject, { dial: () => {}, access: { connect: () => ({ webSocket, [Symbol.dispose]() {} }) } });
  const commands = new UserCommands({
    subject,
    view,
    logs: new RunLogs(subject, view),
    signal: new AbortController().signal,
  });
  async function exec(given: typeof messages, container?: string): Promise<string[]> {
    messages = given;
    const object = { resource: "services", namespace: "default", name: "db" } as const;
    const running = commands.run({ kind: "exec", object, container, command: ["a"], timeoutMs: 1_000 }, "");
    await cluster.outcomeOf(running, 1_000);
    return await running;
  }
  return { cluster, commands, sessions, exec, [Symbol.dispose]: () => cluster[Symbol.dispose]() };
}

const success = '3{"status":"Success"}';

Deno.test("exec returns the standard output, and a failure quotes the end of both streams", async () => {
  using world = await start();
  equal(await world.exec(["1one\n", "2noise\n", "1two", success]), ["one", "two"]);
  const exit = '3{"details":{"causes":[{"reason":"Other","message":"0"},{"reason":"ExitCode","message":"4"}]}}';
  await rejects(world.exec(["1one\n", "2why\n", exit]), /it exited with 4: one \| why$/);
  await rejects(world.exec(["1one"]), /pod\/b: the connection closed before the command had ended/);
  await rejects(world.exec([]), /it has not ended after 1s$/);
  await rejects(world.exec([success], "side"), /pod\/b has no container side, but main/);
});

Deno.test("exec prefers a ready pod, then the first by name, and takes none on a lost or simulated node", async () => {
  using world = await start();
  for (const lost of ["", "b"]) {
    world.cluster.switchOff(lost);
    await world.exec([success]);
  }
  equal(world.sessions.map((path) => path.split("/")[6]), ["b", "a"]);
  await world.cluster.put(nodes, "a", { metadata: { labels: { [hollowNodeLabel]: "true" } } });
  await rejects(world.exec([success]), /pod\/a is simulated/);
  world.cluster.switchOff("a", "b", "c");
  await rejects(world.exec([success]), /a fault has taken the nodes of service\/db/);
});

Deno.test("a refused session is explained by the container's state, or else by a request for its log", async () => {
  using world = await start();
  const { cluster } = world;
  Object.assign(cluster.subject, { transport: async () => Response.json({ message: "no" }, { status: 403 }) });
  await rejects(world.exec(null), /in pod\/b: the API responds with 403: no$/);
  const initContainerStatuses = [{ name: "init", state: { terminated: { reason: "Completed" } } }];
  await cluster.put(pods, "b", { spec: { initContainers: [{ name: "init" }] }, status: { initContainerStatuses } });
  await rejects(world.exec(null, "init"), /its container init is not running \(Completed\)$/);
});

Deno.test("a Job passes by its condition Complete, unless its pods were simulated", async () => {
  using world = await start();
  const { cluster, commands } = world;
  const object = { resource: "jobs", namespace: "default", name: "j" } as const;
  const wait = () =>
    cluster.outcomeOf(commands.awaitJob({ kind: "wait", object, timeoutMs: 1_000, line: 3, text: "" }), 2_000);
  const set = (type: string, status: string) =>
    cluster.put(jobs, "j", { status: { conditions: [{ type, status, reason: "why" }] } });
  match(await wait(), /job\/j does not exist after 1s$/);
  for (const [type, status] of [["Complete", "False"], ["Suspended", "True"]] as const) {
    await set(type, status);
    match(await wait(), /job\/j has not ended after 1s$/);
  }
  const { metadata } = await cluster.api.client.get(jobs, "j", "default");
  const containerStatuses = [{ name: "main", state: { waiting: { message: "no image" } } }];
  await cluster.put(pods, "a", {
    metadata: { ownerReferences: [{ uid: "other" }, { uid: metadata?.uid }] },
    status: { containerStatuses },
  });
  await set("Failed", "True");
  match(await wait(), /job\/j has failed \(why\): no image$/);
  await set("Complete", "True");
  await wait();
  await cluster.put(nodes, "a", { metadata: { labels: { [hollowNodeLabel]: "true" } } });
  await wait();
  equal([commands.passed, commands.caveats.length], [["line 3: job/j succeeded"], 1]);
});

Deno.test("a Job on somebody's cluster counts as run, although its pods cannot be dialled", async () => {
  using world = await start();
  const { cluster, commands } = world;
  Object.assign(cluster.subject, { dial: null, guest: {} });
  await cluster.put(jobs, "j", { status: { conditions: [{ type: "Complete", status: "True" }] } });
  const object = { resource: "jobs", namespace: "default", name: "j" } as const;
  await cluster.outcomeOf(commands.awaitJob({ kind: "wait", object, timeoutMs: 1_000, line: 3, text: "" }), 2_000);
  equal([commands.passed, commands.caveats], [["line 3: job/j succeeded"], []]);
});
