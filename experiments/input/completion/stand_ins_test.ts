import assert from "node:assert/strict";
import { deployment } from "../../../tests/kit/objects.ts";
import { fieldOf, namesIn, uncheckedInput } from "../testing.ts";
import { complete } from "./complete.ts";

const completed = (...pods: object[]) => complete(uncheckedInput(pods.map((pod, i) => deployment(`web-${i}`, pod))));

Deno.test("a ServiceAccount gets a stand-in by either of the fields that name it", () => {
  for (const field of ["serviceAccountName", "serviceAccount"]) {
    assert.ok(namesIn(completed({ [field]: "a" })).includes("serviceaccount/a"), field);
  }
});

Deno.test("the assumption about a PriorityClass says where its value is from", () => {
  for (
    const [priority, text] of [[undefined, /value 0 .* does not show/], [7, /value 7, which its pods have/]] as const
  ) {
    assert.match(
      completed({ priorityClassName: "a", priority }).assumptions.map(({ assumed }) => assumed).join(),
      text,
    );
  }
});

Deno.test("a stand-in RuntimeClass has the overhead of its own pods", () => {
  const overhead = { cpu: "1" };
  const input = completed({ runtimeClassName: "a" }, { runtimeClassName: "a", overhead }, { runtimeClassName: "b" });
  assert.deepEqual(fieldOf(input, "runtimeclass/a", "overhead"), { podFixed: overhead });
  assert.equal(fieldOf(input, "runtimeclass/b", "overhead"), undefined);
});
