/** Container operations that need no running kubelet. They are not in `kubelet/mod.ts` because they need Linux. */
export { findWritableLayer } from "./container/written.ts";
export { removeCriPods } from "./cri/leftovers.ts";
