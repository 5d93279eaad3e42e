/** The Container Storage Interface 1.x and the kubelet's plug-in registration, as typed calls. */
export * from "./calls.ts";
export { describeFailure, hasGrpcCode, isFinalError } from "./failures.ts";
export { controllerCapability, fromPairs, nodeCapability, pluginCapability, toPairs } from "./messages.ts";
export { attachmentName, sha256Hex } from "./names.ts";
