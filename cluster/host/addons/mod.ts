/** The add-ons that a cluster can run, and their bundles. */
export { addOnList } from "./addon_list.ts";
export {
  applyAddOns,
  canRun,
  chooseAddOns,
  createIfMissing,
  delayVolumeBinding,
  hasDns,
  objectsOf,
  requireRunnable,
} from "./addons.ts";
export { buildPage } from "./dashboard_page.ts";
