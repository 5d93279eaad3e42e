import assert from "node:assert/strict";
import { must } from "../../../../base/assert.ts";
import { readSitePlan } from "../../../../experiments/demo/site.ts";
import { Reader } from "../../../sim/demo/reader.ts";

const plan = await readSitePlan({ file: undefined, tour: undefined, workers: 3 }, () => {});

type Cheat = readonly [command: string, refusal: RegExp];

function scaleToZero(name: string): Cheat {
  return [`kubectl scale deployment ${name} --replicas 0`, /has 0 of the \d ready pods/];
}

/** The cheats of each exercise, by the lesson's manifest. Applying that manifest undoes each. */
const cheats: Readonly<Record<string, readonly Cheat[]>> = {
  "sizes.yaml": [scaleToZero("small"), ["kubectl scale deployment small --replicas 7", /6 of the 7/], [
    "kubectl scale deployment large --replicas 0",
    /large has 0 of the 3/,
  ], [
    "kubectl scale deployment small --replicas 0; sleep 5; kubectl scale deployment large --replicas 4",
    /small has 0/,
  ]],
  "greeter.yaml": [
    ["kubectl scale deployment greeter --replicas 3", /does not contain “Welcome”/],
    scaleToZero("greeter"),
  ],
  "orders.yaml": [scaleToZero("orders"), ["kubectl set image deployment/orders server=httpd", /not modelled/]],
  "blog.yaml": [scaleToZero("blog"), [
    "sed /readinessProbe/,/periodSeconds/d blog.yaml | kubectl replace -f -; sleep 5",
    /keep a readiness probe/,
  ], ["kubectl delete -f blog.yaml", /does not exist/]],
  "shop.yaml": [
    scaleToZero("shop"),
    [
      `kubectl run other --image sauropod.dev/echo:1 --env 'GREETING=The shop is open' &&
       kubectl patch service shop -p '{"spec":{"selector":{"app":null,"run":"other"},"ports":[{"port":80,"targetPort":8080}]}}'`,
      /pods that do not belong to deployment\/shop/,
    ],
    ["kubectl delete service shop", /service\/shop does not exist/],
  ],
  "billing.yaml": [scaleToZero("billing"), [
    "chaos heal; kubectl rollout status deployment billing",
    /in 1 of the 2 zones/,
  ]],
};

/** The facts that a lesson's text states, and that its checks do not cover, by its title and the part's number. */
const claims: Readonly<Record<string, (reader: Reader, output: string) => void | Promise<void>>> = {
  "What kubectl apply does 6"({ story: { tour, stage } }) {
    const { trace = [] } = tour?.lesson ?? {};
    const { node, ip } = stage?.pods[0] ?? {};
    assert.deepEqual(trace.map(({ detail }) => detail), [
      "",
      "",
      "",
      node,
      ip,
      `${stage?.services[0]?.clusterIP} → ${ip}`,
    ]);
    assert.deepEqual(trace, trace.toSorted((a, b) => Number(a.revision) - Number(b.revision)));
  },
  "Three kinds of IP, and DNS 2": ({ story }, output) =>
    assert.ok(output.includes(`${story.stage?.services[0]?.clusterIP}`)),
  "Self-healing 1": ({ story }) => assert.equal(story.traffic[0]?.failed, 0),
  "A rollout and its rollback 3": ({ story }) => assert.equal(story.traffic[0]?.failed, 0),
  "Configuration and Secrets 1": (reader) => assert.deepEqual(responsesOf(reader), ["Hello", "Hello"]),
  "Configuration and Secrets 3": (_, output) => assert.equal(output.trim(), "example-only"),
  "Storage 2": (reader) => assert.deepEqual(responsesOf(reader).map((each) => each === "Remember me"), [true, false]),
  "A zone is lost 1"({ story }) {
    assert.deepEqual(story.stage?.services.filter(({ failureRate }) => failureRate > 0).map(({ name }) => name), [
      "billing",
    ]);
  },
  "The control plane fails 2"({ story }) {
    assert.deepEqual([story.stage?.isApiWorking, story.traffic[0]?.failed], [false, 0]);
  },
  "The control plane fails 3": ({ story }) => assert.equal(story.stage?.isApiWorking, true),
};

function responsesOf({ story }: Reader): string[] {
  return Object.entries(story.tour?.lesson?.responses ?? {}).sort().map(([, text]) => text);
}

async function tryCheats(reader: Reader, file: string): Promise<void> {
  const all: Cheat[] = [["true", /./], ...must(cheats[file], `${file} has cheats`)];
  for (const [i, [command, refusal]] of all.entries()) {
    await reader.type(command);
    await reader.wait(12);
    assert.match(reader.missing, refusal, command);
    // The lesson on bin packing has scaled large since its manifest was applied.
    if (i > 0 && file !== "sizes.yaml") await reader.type(`kubectl apply -f ${file}`);
  }
}

for (const [step, { title, lesson }] of plan.course.entries()) {
  Deno.test(`the lesson "${title.en}" passes by its commands and last hints, and by no cheat`, async () => {
    const reader = await Reader.open(plan, { step, isCourse: true });
    const runner = must(reader.session.guide.lesson, "the course has only lessons");
    for (const [i, { run, hints }] of lesson?.parts.entries() ?? []) {
      const command = run ?? hints.at(-1)?.en.split("`").at(-2);
      if (command !== undefined) assert.ok(!runner.isPassed, `part ${i + 1} waits for the reader`);
      if (hints.length > 0) await tryCheats(reader, lesson?.files.at(-1)?.[0] ?? "");
      const output = command === undefined ? "" : await reader.type(command);
      await reader.wait(command === undefined ? 400 : 100, () => runner.isPassed);
      assert.ok(runner.isPassed, `part ${i + 1}: ${reader.missing}\n${output}`);
      assert.doesNotMatch(output, /not modelled/);
      await claims[`${title.en} ${i + 1}`]?.(reader, output);
      reader.session.add({ kind: "next" });
      await reader.wait(0.5);
    }
    assert.equal(reader.story.tour?.state, "done");
  });
}

Deno.test("each text of the course is also Chinese, with the same commands, and each claim has its part", () => {
  const codeOf = (text: string) => text.match(/`[^`]+`/g)?.sort();
  for (const { title, lesson } of plan.course) {
    for (
      const { en, zh } of [
        title,
        ...lesson?.parts.flatMap(({ text, reason = text, hints }) => [text, reason, ...hints]) ?? [],
      ]
    ) {
      assert.match(zh, /\p{Script=Han}/u, en);
      assert.deepEqual(codeOf(zh), codeOf(en));
    }
  }
  const parts = plan.course.flatMap(({ title, lesson }) => lesson?.parts.map((_, i) => `${title.en} ${i + 1}`));
  assert.deepEqual(Object.keys(claims).filter((each) => !parts.includes(each)), []);
});
