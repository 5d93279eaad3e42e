/** A real shell, whose `sleep` only prints its operands, judges the length of simulated hooks and of redacted ones. */
import assert from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import { must } from "../../../base/assert.ts";
import { prng } from "../../../base/prng.ts";
import { simulatedStopMs } from "../../../kubelet/portable.ts";
import { testWith } from "../../../platform/deno/test_tools.ts";
import { pick } from "../../../tests/kit/random.ts";
import { Redactor } from "../redact.ts";
import { containerAssumptionsOf } from "./simulated_containers.ts";

function podWith(command: string[]): Pod {
  const container = { name: "c", env: [{ name: "D", value: "12" }], lifecycle: { preStop: { exec: { command } } } };
  const metadata = { name: "p", annotations: { "sauropod.dev/stop-time": "0s" } };
  return { apiVersion: "v1", kind: "Pod", metadata, spec: { containers: [container] } };
}

/** Returns a hook's length and whether a report states it, after checking that redaction changes neither. */
function answerFor(command: string[]): [ms: number, isStated: boolean] {
  const answer = (pod: Pod): [number, boolean] => [simulatedStopMs(pod, "c"), containerAssumptionsOf([pod]).length > 0];
  const pod = podWith(command);
  const published = new Redactor().published(pod);
  assert.doesNotMatch(JSON.stringify(published), /hunter2/);
  assert.deepEqual(answer(published), answer(pod), `redacted: ${command}`);
  return answer(pod);
}

const operandsMs: Record<string, number> = {
  "0": 0,
  "3": 3e3,
  "12": 12e3,
  ".5": 500,
  "7s": 7e3,
  "0.2m": 12e3,
  "1h": 36e5,
};

testWith(["sh"], "a generated hook lasts as long as in a real shell, or the report states its length", async () => {
  for (let seed = 1; seed <= 300; seed++) {
    const random = prng(seed);
    const operand = () => pick(random, [...Object.keys(operandsMs), "$D", '"${D}"', "'3'", "${D:-3}"]);
    const sleep = () => `sleep ${operand()}${pick(random, ["", "", ` ${operand()}`, " >/dev/null 2>&1"])}`;
    const plain = () =>
      pick(random, [sleep(), sleep(), "echo hunter2 sleep 3", "echo 'a; sleep 3'", "D=3", "export D=7s"]);
    const isPlain = seed % 3 > 0;
    const open = [`for i in a b; do ${sleep()}; done`, `true || ${sleep()}`, "sleep $HIDDEN", "sleep $((1+2))", "exit"];
    const commands = [...Array.from({ length: random.int(4) }, plain), ...isPlain ? [] : [pick(random, open)]];
    const script = commands.map((each) => each + pick(random, [";", " && ", "\n", " # sleep 3\n"])).join("") +
      (seed % 7 === 0 ? "'sleep 3'; true" : sleep());
    const args = ["-c", `exec 3>&1 >/dev/null; sleep() { echo "$@" >&3; }; ${script}`];
    const { stdout, success } = await new Deno.Command("sh", { args, env: { D: "12", HIDDEN: "3" } }).output();
    assert.ok(success, script);
    const slept = new TextDecoder().decode(stdout).match(/\S+/g) ?? [];
    const realMs = [...slept].reduce((sum, word) => sum + must(operandsMs[word], word), 0);
    const [ms, isStated] = answerFor(["/bin/sh", "-c", script]);
    if (isPlain || !isStated) assert.deepEqual([ms, isStated], [realMs, false], `seed ${seed}: ${script}`);
  }
});

Deno.test("a hook's sleep is read without a shell, behind another program, and in an earlier release's dump", () => {
  assert.deepEqual(answerFor(["/bin/sleep", "0.2m"]), [12_000, false]);
  assert.deepEqual(answerFor(["sleep", "redacted-1"]), [1_000, true]);
  assert.deepEqual(answerFor(["/drain", "hunter2"]), [1_000, true]);
  assert.deepEqual(answerFor(["env", "bash", "-c", "sleep 5; /bin/sleep 6"]), [11_000, true]);
  assert.deepEqual(answerFor(["sh", "-c", "if a; then sleep 20; else sleep 15; fi"]), [20_000, true]);
  assert.deepEqual(answerFor(["redacted-1", "redacted-2", "sleep 15 # redacted-3"]), [15_000, true]);
});

Deno.test("a hook that needs a shell and has none fails at once", () => {
  for (const command of [["sleep 10"], ["sleep", "$D"], ["sleep", "$(D)"], ["sleep", "5", "&&", "true"]]) {
    assert.deepEqual(answerFor(command), [0, false], command.join());
  }
});

Deno.test("a hook that may stop its server or fail its probe is stated, and ends with the container's first process", () => {
  const ofScript = (script: string) => answerFor(["sh", "-c", script]);
  assert.deepEqual(ofScript("sleep 4; kill -TERM 1; sleep 8"), [4_000, true]);
  for (const action of ['echo "open', "kill -USR1 1", "touch /tmp/drain", "echo 1 >/dev/shm/drain"]) {
    assert.deepEqual(ofScript(`${action}; sleep 8`), [8_000, true], action);
  }
});

Deno.test("a report states that a sidecar's startup probe is taken to pass", () => {
  const sidecar = { name: "s", restartPolicy: "Always", startupProbe: { tcpSocket: { port: 80 } } };
  const pod: Pod = { ...podWith([]), spec: { initContainers: [sidecar], containers: [{ name: "c" }] } };
  assert.deepEqual(containerAssumptionsOf([pod]).map(({ field }) => field), ["spec.initContainers[0].startupProbe"]);
});
