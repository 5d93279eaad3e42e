/** Container operations that need no running kubelet. They are not in `kubelet/mod.ts` because they need Linux. */
export { findWritten } from "./container/written.ts";
export { removeCriPods } from "./cri/leftovers.ts";
