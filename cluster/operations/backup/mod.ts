/** Saving and restoring backups and snapshots. */
export { verifyBackup } from "./archive.ts";
export { requireDecryptable } from "./completeness.ts";
export { contentOf, pack, walk } from "./pack.ts";
export { restoreCluster, type RestoreOptions, waitForPods } from "./restore.ts";
export { completeVolumes, readRestoredStore, type RestoredStore, seedMembers } from "./restored_store.ts";
export { requireOutsideCluster, saveCluster } from "./save.ts";
