/** The data that a crash-test volume has lost with its node's power. */
export interface VolumeLoss {
  /** The name of the PersistentVolume. */
  readonly name: string;
  readonly podUids: readonly string[];
  readonly files: readonly { readonly path: string; readonly bytes: number; readonly ageMs: number }[];
}

/** Lets an experiment decide, and learn, what the crash-test volumes lose. */
export interface VolumePowerControl {
  /**
   * Makes every write so far durable, except on strict volumes.
   * @returns the volumes that are strict because an earlier release serves them @throws CliError if one does not respond
   */
  writeBack(): Promise<string[]>;
  /** Seeds the next loss of power of these nodes. @returns a function that reads the losses once it has happened */
  prepareLoss(seedsByNode: ReadonlyMap<string, number>): Promise<() => Promise<readonly VolumeLoss[]>>;
}
