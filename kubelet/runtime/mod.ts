/**
 * These exports work on containers where no kubelet runs. They are apart from `kubelet/mod.ts` because they need Linux.
 */
export { findWritten } from "./container/written.ts";
export { removeCriPods } from "./cri/leftovers.ts";
