import assert from "node:assert/strict";
import { englishOf } from "../../../addons/dashboard/mod.ts";
import { readSitePlan } from "../../../experiments/demo/site.ts";
import { DemoSession } from "../../../experiments/demo/virtual/session.ts";
import { programFile } from "../../../platform/program/mod.ts";
import { Reader } from "./reader.ts";

const tour = programFile("tests/sim/demo/testdata/wait_for_reader.yaml");
const plan = await readSitePlan({ file: undefined, tour, workers: 3 }, () => {});

Deno.test("a plain wait for an absent Deployment lasts until the reader has given it a ready pod", async () => {
  const reader = await Reader.open(plan, { step: 0 });
  await reader.wait(15);
  assert.equal(reader.missing, "deployment/hello does not exist.");
  await reader.type("kubectl create deployment hello --image nginx --replicas 0");
  await reader.wait(10);
  assert.match(reader.missing, /0 of the 1 ready pods/);
  await reader.type("kubectl scale deployment hello --replicas 1");
  await reader.wait(15);
  assert.equal(reader.story.tour?.state, "done");
});

Deno.test("the reader's Services get requests and say why those fail, and their pods show what became of them", async () => {
  const reader = await Reader.open(plan, { step: -1 });
  await reader.type(`set -e
    kubectl run crash --image busybox --restart Never -- sh -c 'echo sorry; exit 1'
    kubectl run done --image busybox --restart Never -- true
    kubectl run unknown --image httpd
    kubectl expose deployment web --name sound --port 80 --target-port 8080
    kubectl expose deployment web --name wrong --port 80 --target-port 9999
    kubectl expose deployment web --name udp --port 53 --protocol UDP
    kubectl expose deployment web --name empty --port 80 --selector app=typo
    kubectl expose deployment web --name deleted --port 80
    kubectl expose pod unknown --port 80
    kubectl delete service deleted`);
  await reader.wait(10);
  const { services = [], pods = [] } = reader.story.stage ?? {};
  assert.deepEqual(
    Object.fromEntries(services.map(({ name, problem, okRate }) => [name, problem ? englishOf(problem) : okRate > 0])),
    {
      web: true,
      sound: true,
      wrong: "a pod refuses connections on port 9999",
      udp: "the page sends it no requests",
      empty: "no pod has the labels app=typo",
      unknown: "its responses are not modelled",
    },
  );
  assert.deepEqual(
    pods.filter(({ name, owner }) => name === owner).map(({ status, isNotModelled }) => [status, isNotModelled]),
    [["Running", true], ["Completed", false], ["Error", false]],
  );
  const { containers, events } = reader.session.guide.podDetails("default/crash");
  assert.partialDeepStrictEqual(containers, [{ state: "Error (1)", log: "sorry\n" }]);
  assert.partialDeepStrictEqual(events, [{ reason: "Scheduled" }, { reason: "Started" }]);
});

Deno.test("a plain wait accepts the author's own image that is not modelled, but no scaling to zero", async () => {
  const file = [programFile("tests/sim/demo/testdata/not_modelled.yaml")];
  const own = await readSitePlan(
    { file, tour: programFile("tests/sim/demo/testdata/wait_for_shop.yaml"), workers: 3 },
    () => {},
  );
  const reader = await Reader.open(own, { step: 0 });
  assert.ok(reader.story.stage?.pods.some(({ owner, isNotModelled }) => owner === "shop" && isNotModelled));
  await reader.wait(3);
  await reader.type("kubectl scale deployment shop --replicas 0");
  await reader.wait(10);
  assert.match(reader.missing, /0 of the 1 ready pods/);
  await reader.type("kubectl scale deployment shop --replicas 1");
  await reader.wait(30);
  assert.deepEqual([reader.missing, reader.story.tour?.state], ["", "done"]);
});

Deno.test("vi and kubectl edit wait for the page's editor, and the rest of their block waits for them", async () => {
  const reader = await Reader.open(plan, { step: -1 });
  const { session } = reader;
  async function act(action: Parameters<typeof session.add>[0]): Promise<void> {
    session.add(action);
    await reader.wait(1);
  }
  async function edit(line: string, from: string, to: string): Promise<string> {
    await act({ kind: "command", line });
    const name = session.editing?.name;
    assert.ok(name, line);
    await act({ kind: "file", name, text: (session.files.get(name) ?? "").replace(from, to) });
    await act({ kind: "closeEditor" });
    return session.terminal.at(-1)?.output ?? "";
  }
  assert.match(
    await edit('mkdir d; cd d; echo echo old >部署; chmod +x 部署\nvi "部署"\n./部署', "old", "new"),
    /\nnew\n$/,
  );
  assert.match(await edit("nano /tmp/a; cat /tmp/a", "", "outside"), /outside$/);
  for (const action of [{ kind: "interrupt" }, { kind: "command", line: "true" }] as const) {
    await act({ kind: "command", line: "vi ~/a\ntouch ~/later" });
    await act(action);
    assert.deepEqual([session.editing, session.isCommandRunning, session.files.has("later")], [
      undefined,
      false,
      false,
    ]);
  }
  await reader.type("kubectl create deployment e --image nginx");
  const line = "kubectl edit deployment e";
  assert.match(await edit(line, "", ""), /Edit cancelled, no changes made/);
  assert.match(await edit(line, "name: e\n", "name: f\n"), /name was changed/);
  assert.match(await edit(line, "replicas: 1", "replicas: -1"), /stored to "\/tmp\/[^]*invalid/);
  assert.match(await edit(line, "replicas: 1", "replicas: 2"), /deployment.apps\/e edited/);
  assert.equal(await reader.type("kubectl get deployment e -o jsonpath={.spec.replicas}"), "2");
  const replay = await DemoSession.start(plan, session.script);
  await replay.advance(session.atMs);
  assert.deepEqual(replay.terminal, session.terminal);
});

Deno.test("a plain wait follows an autoscaler that scales its workload down", async () => {
  const tour = programFile("tests/sim/demo/testdata/wait_for_autoscaled.yaml");
  const reader = await Reader.open(await readSitePlan({ file: undefined, tour, workers: 3 }, () => {}), { step: 0 });
  await reader.wait(5);
  assert.match(reader.missing, /0 of the 4 ready pods/);
  await reader.type(`kubectl patch hpa shop -p '{"spec":{"maxReplicas":2}}'`);
  await reader.wait(60);
  assert.deepEqual([reader.missing, reader.story.tour?.state], ["", "done"]);
});
