/** The Container Storage Interface 1.x and the kubelet's plug-in registration, as typed calls. */
export * from "./calls.ts";
export { describeFailure, hasCode, isFinal } from "./failures.ts";
export { controllerCapability, fromPairs, nodeCapability, pluginCapability, toPairs } from "./messages.ts";
export { attachmentName, digestOf } from "./names.ts";
