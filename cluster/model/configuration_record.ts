import type { ResolvedSettings } from "./resolve_flags.ts";
import { type ClusterExtras, noExtras } from "./extras.ts";

/** The configuration that a cluster was created from. Its directory keeps it for `config view`. */
export interface ConfigurationRecord extends ResolvedSettings {
  readonly extras: ClusterExtras;
}

/** The record used for clusters that were created programmatically or from a snapshot. */
export const emptyRecord: ConfigurationRecord = { values: {}, origins: {}, extras: noExtras };

/** Format 1 of the cluster directory stores `extras` under this name. */
const storedExtras = "furnishing";

export function encodeRecord({ extras, ...resolved }: ConfigurationRecord): string {
  return JSON.stringify({ ...resolved, [storedExtras]: extras }, null, 2) + "\n";
}

export function decodeRecord(text: string): ConfigurationRecord {
  const { [storedExtras]: extras, ...resolved } = JSON.parse(text) as ResolvedSettings & {
    [storedExtras]: ClusterExtras;
  };
  return { ...resolved, extras };
}
