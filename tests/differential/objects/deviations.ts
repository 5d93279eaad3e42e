import type { KnownDifference } from "../versions.ts";

export const objectDeviations: readonly KnownDifference[] = [
  {
    categories: ["message"],
    detail: /value: ([[{]|null)/,
    normalize: (text) => text.replace(/(?<=value: )(null|[[{].*?[\]}])(?=: [^"]|; [a-z]|$)/g, "STRUCTURE"),
    reason: "A structure in a message is printed in its API form, not in that of Go's internal type.",
  },
  {
    categories: ["message"],
    detail: /\n@@ /,
    normalize: (text) => text.replace(/\n(@@|[-+]) .*?(\n(?=; |$)|$)/gs, ""),
    reason: "A message about an immutable spec has no diff of Go's internal type; a pod's lists the changed fields.",
  },
  {
    cases: /^Service:/,
    categories: ["refused"],
    detail: /provided port is not in the valid range/,
    reason: "A dry run checks the range of node ports, as the real write does.",
  },
  {
    cases: /^Service: .* spec\.ports = /,
    detail: /^500 .*<there \| here> 422 |^(spec\.ports\[\d+\]\.nodePort: Duplicate value: 32769(; )?)+ /,
    reason:
      "A Service is validated before node ports are allocated, so an invalid one gets 422, not an allocator's error.",
  },
  {
    cases: /^(APIService|ResourceClaim): \S+ status table/,
    detail: /^406 /,
    reason: "Every kind's /status can be had as a Table.",
  },
  {
    categories: ["managedFields"],
    cases: / = \[\]$/,
    detail: /absent$/,
    reason: "An empty list that is stored as null, such as `rules: []`, has no owner after a create or an update.",
  },
];
