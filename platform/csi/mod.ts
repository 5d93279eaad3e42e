/** The Container Storage Interface 1.x and the kubelet's plug-in registration, as typed calls. */
export {
  connectCsi,
  type Csi,
  type CsiAnswer,
  type CsiConnection,
  type CsiHandlers,
  csiInProcess,
  type CsiMethod,
  csiMethods,
  type CsiRequest,
} from "./calls.ts";
export { describeFailure, hasCode, isFinal } from "./failures.ts";
export { controllerAbility, fromPairs, nodeAbility, pluginAbility, toPairs } from "./messages.ts";
export { attachmentName, digestOf } from "./names.ts";
