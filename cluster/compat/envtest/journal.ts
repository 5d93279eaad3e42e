/**
 * Persists the stand-in apiserver's store in etcd's data directory, so that acknowledged writes survive a restart or
 * kill of either process. There is no fsync, because tests need not survive a machine crash.
 *
 * The file is a sequence of records, each prefixed with a 32-bit length. The first is a snapshot of the store, and the
 * rest are the commands applied since.
 */
import { concatBytes } from "../../../base/bytes.ts";
import { createLocalStore, type LocalStore, type LocalStoreDeps } from "../../../store/mod.ts";
import { lockFile, writeAll } from "../../system/mod.ts";

const lengthBytes = 4;
/** The journal is rewritten as a new snapshot once its commands exceed the last snapshot's size by this much. */
const defaultSlackBytes = 64 * 1024 * 1024;
/** The wait for the directory lock, which the previous apiserver may hold while it exits. */
const lockWaitMs = 5_000;

function frame(bytes: Uint8Array): Uint8Array {
  const length = new DataView(new ArrayBuffer(lengthBytes));
  length.setUint32(0, bytes.length);
  return concatBytes([new Uint8Array(length.buffer), bytes]);
}

/** Splits the journal into records. A truncated last record was never acknowledged, so it is dropped. */
function readRecords(bytes: Uint8Array): Uint8Array[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const records: Uint8Array[] = [];
  for (let at = 0; at + lengthBytes <= bytes.length;) {
    const end = at + lengthBytes + view.getUint32(at);
    if (end > bytes.length) break;
    records.push(bytes.slice(at + lengthBytes, end));
    at = end;
  }
  return records;
}

/** @throws DeadlineError if another apiserver uses the directory */
export async function openJournaledStore(
  directory: string,
  deps: LocalStoreDeps,
  slackBytes = defaultSlackBytes,
): Promise<LocalStore & Disposable> {
  const path = `${directory}/sauropod.journal`;
  const lock = await lockFile(`${path}.lock`, "another apiserver to end: two cannot share this etcd", lockWaitMs);
  const [snapshot, ...commands] = readRecords(
    await Deno.readFile(path).catch((error) => {
      if (error instanceof Deno.errors.NotFound) return new Uint8Array();
      throw error;
    }),
  );
  let file: Deno.FsFile | null = null;
  let remainingBytes = 0;
  function rewriteJournal(): Deno.FsFile {
    const first = frame(store.snapshotBytes());
    Deno.writeFileSync(`${path}.tmp`, first, { mode: 0o600 });
    Deno.renameSync(`${path}.tmp`, path);
    remainingBytes = first.length + slackBytes;
    return Deno.openSync(path, { append: true });
  }
  function onCommand(command: Uint8Array): void {
    // A failed write may leave a partial record, so `file` stays null and the next write starts a new journal.
    const target = file ?? rewriteJournal();
    file = null;
    try {
      writeAll(target, frame(command));
      remainingBytes -= lengthBytes + command.length;
      if (remainingBytes > 0) file = target;
    } finally {
      if (file === null) target.close();
    }
  }
  const store = createLocalStore(deps, { snapshot, commands, onCommand });
  return Object.assign(store, {
    [Symbol.dispose]() {
      store.close();
      file?.close();
      lock[Symbol.dispose]();
    },
  });
}
