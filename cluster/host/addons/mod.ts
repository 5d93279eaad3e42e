/** The add-ons that a cluster can run, and their bundles. */
export { addOnDefinitions } from "./addon_list.ts";
export {
  addOnManifests,
  applyAddOns,
  applyNewAddOnObjects,
  canRunAddOn,
  chooseAddOns,
  createIfMissing,
  delayVolumeBinding,
  requireRunnable,
} from "./addons.ts";
export { buildPage, buildSite, buildWorker } from "./dashboard_page.ts";
