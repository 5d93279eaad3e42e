import { decisionDeviations } from "./decisions/deviations.ts";
import { definitionDeviations } from "./definitions/deviations.ts";
import { objectDeviations } from "./objects/deviations.ts";
import { requestDeviations } from "./requests/deviations.ts";
import type { KnownDifference } from "./known_difference.ts";
import { earlierDeviations } from "./earlier_deviations.ts";
import { connectionDeviations } from "./connections/deviations.ts";
import { conversionDeviations } from "./conversions/deviations.ts";

/**
 * Where Sauropod knowingly differs from Kubernetes; docs/differences.md or DIFFERENCES.md lists each. The table counts
 * these as differences, but they do not fail the run.
 */
export const deviations: readonly KnownDifference[] = [
  ...requestDeviations,
  {
    detail: /^wording: remark about claims /,
    reason: "The scheduler's messages say nothing of deallocating claims when there are none to deallocate.",
  },
  {
    cases: /^garbage: a namespace waits for a pod/,
    detail: /^Namespace\/.*(ContentRemoved|All content successfully removed|conditions\[0\].status: "False")/,
    normalize: (text) =>
      text.replace(/^Namespace\/\S*conditions\[0\]\.\w+: /, "").replace(
        /^"(False|True|ContentRemoved|SomeResourcesRemain|All content successfully removed)"$|^"Some resources are remaining: (\w+\. has 1 resource instances(, )?)+"$/,
        "",
      ),
    reason: "While a namespace waits for its pods, NamespaceContentRemaining says so.",
  },
  {
    cases: /^lost nodes: a node that is not ready is lost/,
    detail: /^(Pod\/patient-a1\.status\.conditions|Event Pod\/patient-a1 Warning NodeNotReady)/,
    reason: "The pods of a lost node become unready, also if the node was not ready before.",
  },
  ...objectDeviations,
  ...definitionDeviations,
  ...conversionDeviations,
  ...connectionDeviations,
  ...decisionDeviations,
  ...earlierDeviations,
];
