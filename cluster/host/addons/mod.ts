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
  hasDns,
  requireRunnable,
} from "./addons.ts";
export { buildPage } from "./dashboard_page.ts";
