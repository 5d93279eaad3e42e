import { asRecord, getPath, numberOrZero } from "../../../api/json_value.ts";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { DiskError, type Platform } from "../../../platform/mod.ts";

/** The point up to which a container's log has been stored. */
export interface Position {
  readonly timeMs: number;
  /** The restart count of the container instance that was being read. */
  readonly run: number;
}

export interface Positions {
  /** The position in each container's log, by the pod's UID and the container's name. */
  readonly known: Map<string, Position>;
  save(): Promise<void>;
}

/** Loads the saved positions. They are only an optimization: without them, logs are resent with the same IDs. */
export async function openPositions(
  directory: string,
  { disk, log }: Pick<Platform, "disk" | "log">,
): Promise<Positions> {
  const path = `${directory}/positions.json`;
  const known = new Map<string, Position>();
  let saved = "";
  await disk.mkdir(directory);
  try {
    for (const [key, each] of Object.entries(asRecord(JSON.parse(fromUtf8(await disk.readFile(path)))))) {
      known.set(key, { timeMs: numberOrZero(getPath(each, "timeMs")), run: numberOrZero(getPath(each, "run")) });
    }
  } catch (error) {
    const isNew = error instanceof DiskError && error.kind === "notFound";
    if (!isNew) log.warn("cannot read positions: all logs are sent again", { error: String(error) });
  }
  return {
    known,
    async save() {
      const text = JSON.stringify(Object.fromEntries(known));
      if (text === saved) return;
      await disk.writeFileAtomic(path, utf8(saved = text))
        .catch((error) => log.warn("cannot save positions", { error: String(error) }));
    },
  };
}
