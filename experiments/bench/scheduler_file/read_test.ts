import assert from "node:assert/strict";
import fc from "fast-check";
import { nodeWith, podWith } from "../../objects/shapes.ts";
import { installationOf } from "./installation.ts";
import { parseSchedulerFile } from "./read.ts";
import { queueNameOf, Scopes } from "./scopes.ts";
import { fieldAt, render, renderList } from "./template.ts";
import type { SchedulerFile } from "./types.ts";

function parse(text: string): SchedulerFile {
  return parseSchedulerFile(text, { path: "s.yaml", environment: { VOLCANO_SOURCE: "v", KUEUE_SOURCE: "k" } });
}

const least = "name: s\ncommands: { a: b }\n";
const object = "apiVersion: v1, kind: A, metadata: { name: $(job.name) }";

Deno.test("a scheduler file's mistakes are refused with their place, before anything runs", async () => {
  const hook =
    "{ apiVersion: v1, kind: MutatingWebhookConfiguration, metadata: { name: h }, webhooks: [{ clientConfig: { service: { name: s } } }] }";
  const cases = [
    ["name: s", /needs commands/],
    ["kind: KubeSchedulerConfiguration", /--scheduler-config/],
    ["name: s\ncommands: { a: b $(KUBECONFIG) }", /write "\$KUBECONFIG"/],
    [`${least}queues: []`, /queues is unknown; did you mean queue/],
    [`${least}name: t`, /already set/],
    [`${least}period: soon`, /period is invalid/],
    [`${least}variables: { SOURCE: }`, /must set SOURCE/],
    [`${least}files: { ../a: b }`, /no name for a file/],
    [`${least}webhooks: { s: P }`, /P is not among/],
    [`${least}job: [{ kind: A }]`, /job\[0\] must be an object with/],
    [`${least}job: [{ apiVersion: v1, kind: A, metadata: { name: a } }]`, /needs \$\(job.name\)/],
    [`${least}job: [{ ${object}, a: $(job.sise) }]`, /job\[0\].a: .*did you mean \$\(job.size\)/],
    [`${least}job: [{ ${object}, a: $(task.size) }]`, /\$for: task/],
    [`${least}queue: [{ ${object} }]`, /no variable \$\(job.name\) here/],
    [`${least}pod: { spec: { containers: [{ image: a }] } }`, /^ValueError: pod: /],
    [`${least}pod: { metadata: { lables: { a: b } } }`, /pod: unknown field "metadata.lables"/],
    [`${least}install: [${hook}]`, /calls the Service s/],
    [`${least}install: [absent.yaml]`, /no file .*absent.yaml/],
  ] as const;
  for (const [text, expected] of cases) {
    await assert.rejects(async () => await installationOf(parse(text), {}, ""), expected);
  }
});

Deno.test("a later object under install patches the earlier one", async () => {
  const item = (data: string) => `{ apiVersion: v1, kind: ConfigMap, metadata: { name: a }, data: { ${data} } }`;
  const { objects } = await installationOf(parse(`${least}install: [${item("a: b, c: d")}, ${item("c: e")}]`), {}, "");
  assert.deepEqual(objects.map((each) => fieldAt(each, "data")), [{ a: "b", c: "e" }]);
});

Deno.test("the example files describe a gang of unequal pods to their schedulers", () => {
  const pods = [3_000, 2_000, 2_000].map((cpu) => podWith({ cpu, memory: 0, gpuMilli: 0 }, { group: "g" }));
  const job = { name: "j", user: "ann", namespace: "n", group: "n/g", minimum: 2, pods: new Map(pods.entries()) };
  function fields(name: string, ...paths: string[]): unknown[] {
    const file = parse(Deno.readTextFileSync(`${import.meta.dirname}/../../../examples/schedulers/${name}.yaml`));
    const { scope } = new Scopes(file, {}, { nodes: [], residents: [], users: ["ann"] }).ofJob(
      { ...job, job, pods },
      (pod) => pod,
    );
    return renderList(file.job, scope, "job").flatMap((each) => paths.map((path) => fieldAt(each, `spec.${path}`)));
  }
  const cpu = "template.spec.containers.pause.resources.requests.cpu";
  assert.deepEqual(fields("kube-scheduler", "parallelism", cpu), [1, "3000m", 2, "2000m"]);
  assert.deepEqual(fields("kueue", "parallelism", cpu, "template.spec.schedulingGroup"), [3, "3000m", undefined]);
  assert.deepEqual(fields("volcano", "queue", "minAvailable", "tasks.task-2.replicas", "priorityClassName"), [
    "user-ann",
    2,
    2,
    undefined,
  ]);
});

Deno.test("any users get distinct valid queues whose shares add up, and their names stay text in templates", () => {
  const user = fc.oneof(
    fc.string({ unit: "grapheme", maxLength: 70 }),
    fc.constantFrom("a", "A", "$(namespace)", "$&"),
  );
  const nodes = [nodeWith("n", { cpu: 1_000, memory: 0, gpuMilli: 8_000 })];
  fc.assert(
    fc.property(fc.uniqueArray(user, { minLength: 1 }), (users) => {
      assert.equal(new Set(users.map(queueNameOf)).size, users.length);
      const scopes = new Scopes(parse(least), {}, { nodes, residents: [], users });
      let cpu = 0;
      for (const user of users) {
        const scope = scopes.ofQueue({ user, namespace: "n" });
        assert.match(queueNameOf(user), /^[a-z][a-z0-9-]{0,61}[a-z0-9]$/);
        assert.deepEqual(render(["$(queue.user)", "$$(a) $(queue.user)"], scope, ""), [user, `$(a) ${user}`]);
        cpu += parseInt(String(fieldAt(scope.values["queue.share"], "cpu")));
      }
      assert.equal(cpu, 1_000);
    }),
    { seed: 1 },
  );
});

Deno.test("a list or a number in an annotation becomes its JSON", () => {
  const scope = { values: { size: 2 }, loops: { task: [{ a: 1 }, { a: 2 }] } };
  assert.deepEqual(
    render({ size: "$(size)", groups: [{ $for: "task", a: "$(a)" }] }, scope, "pod.metadata.annotations"),
    { size: "2", groups: '[{"a":1},{"a":2}]' },
  );
});
