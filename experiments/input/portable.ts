/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export { objectsOfText } from "./manifests.ts";
export { missingPodsOf } from "./dumps/gaps.ts";
export { dumpText } from "./redact.ts";
export { nameOf, namespaceOf, objectText, placeOf, standardInput } from "../objects/objects.ts";
export { listAll, listCluster } from "./live_cluster.ts";
export { unreadPoliciesOf } from "./unread_policies.ts";
