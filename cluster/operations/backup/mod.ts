/** Saving and restoring backups and snapshots. */
export { verifyBackup } from "./archive.ts";
export { requireDecryptable } from "./completeness.ts";
export { packTree, readFileContent, walkTree } from "./pack.ts";
export { restoreCluster, type RestoreOptions, waitForPods } from "./restore.ts";
export { createMissingVolumes, readRestoredStore, type RestoredStore, seedStoreMembers } from "./restored_store.ts";
export { requireOutsideCluster, saveCluster } from "./save.ts";
