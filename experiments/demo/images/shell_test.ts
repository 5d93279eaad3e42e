import assert from "node:assert/strict";
import { must } from "../../../base/assert.ts";
import { findImage } from "./images.ts";
import { unknownPartsOf } from "./shell.ts";

Deno.test("a command is not modelled if the image has it, and neither the model nor the script defines it", () => {
  const image = must(findImage("busybox"), "it is modelled");
  const cases: [string[], string[]][] = [
    [["top"], ["the command top"]],
    [["sh", "-ec", "ls; wget a; top"], ["the command top"]],
    [["sh", "-c", "top() { true; }; top; ./own; python"], []],
    [["sh", "script", "top"], []],
    [["echo", "-c", "top"], []],
    [["sh", "-c", "cat <<< a"], ["<<< in sh"]],
  ];
  for (const [command, expected] of cases) {
    assert.deepEqual(unknownPartsOf(command, image), expected, command.join(" "));
  }
});
