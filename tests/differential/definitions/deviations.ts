import type { KnownDifference } from "../known_difference.ts";

export const definitionDeviations: readonly KnownDifference[] = [
  {
    categories: ["message"],
    detail: /Syntax error/,
    reason: "Only the first CEL syntax error is reported, and most in the words of another parser.",
  },
  {
    cases: /^rule .*Object\{/,
    categories: ["message"],
    detail: /undeclared reference to 'Object'/,
    reason: "The column of a CEL error is too large after a message literal or an optional item.",
  },
  {
    categories: ["message"],
    detail: /^spec\.(versions|\S*openAPIV3Schema|\S*\.items): Invalid value: \[?\{"(ID|Schema|Name)"/,
    reason: "A message does not print whole schemas in the form of Go's internal type.",
  },
  {
    cases: /^(schemas|custom resources):/,
    categories: ["message"],
    detail:
      /^message: .*(cannot unmarshal|no kind is registered|Object 'Kind' is missing|valueUnstructured\{Value:(map|\[))/,
    reason: "A value of the wrong type is refused with the same code, but named otherwise.",
  },
  {
    cases: /^custom resources: apply spec\.(closed|loose\.other) = \{/,
    categories: ["message", "managedFields"],
    detail: /not declared in schema|f:other\.\.: /,
    reason: "An apply names the first undeclared field in the order sent, and owns an untyped object by its fields.",
  },
  {
    cases: /^CustomResourceDefinition:.* status\.conditions = \[\]/,
    categories: ["zeros"],
    detail: /^status\.conditions: \[\]/,
    reason: "A CRD's empty list of conditions is written as null.",
  },
  {
    cases: /^CustomResourceDefinition:.*\.items = "x"/,
    categories: ["causes", "message", "object"],
    detail: /must (only have a single|have a) schema|^metadata\.generation/,
    reason: "A schema's `items` that is neither an object nor a list is read as absent.",
  },
  {
    cases: /^ratcheting:/,
    categories: ["managedFields"],
    detail: /f:atomic/,
    reason: "When a schema makes a map atomic, the owners of its fields stay until it changes.",
  },
  {
    cases: /^custom resources: ((create|update) spec\.at = \[|table .* = 1e\+30)/,
    categories: ["managedFields", "message", "table"],
    detail: /^(metadata\.managedFields: absent|rows|spec\.at: .*invalid data)/,
    reason:
      "A number that overflows an integer column, and a list that passes for a formatted string, are read as they are.",
  },
];
