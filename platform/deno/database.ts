import { DatabaseSync, type StatementSync } from "node:sqlite";
import type { Database, SqlValue } from "../database.ts";
import { DiskError } from "../mod.ts";

/**
 * Exclusive locking lets the WAL work without a shared-memory file, so a database on a full disk stays readable. The
 * cache is small because the kernel caches pages too, and many databases may be open.
 */
const settings = `PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;
  PRAGMA temp_store = MEMORY; PRAGMA cache_size = -512`;

export function openDatabase(path: string): Database {
  function withMappedErrors<T>(work: () => T): T {
    try {
      return work();
    } catch (cause) {
      if (!(cause instanceof Error) || cause instanceof DiskError) throw cause;
      const kind = cause.message.includes("disk is full") ? "noSpace" : "io";
      throw new DiskError(kind, `Cannot use ${path}: ${cause.message}`, { cause });
    }
  }
  const sqlite = withMappedErrors(() => new DatabaseSync(path));
  const statements = new Map<string, StatementSync>();
  const prepared = (sql: string) => statements.getOrInsertComputed(sql, () => sqlite.prepare(sql));
  const script = (sql: string) => withMappedErrors(() => sqlite.exec(sql));
  try {
    script(settings);
  } catch (error) {
    sqlite.close();
    throw error;
  }
  return {
    script,
    run: (sql, ...parameters) => void withMappedErrors(() => prepared(sql).run(...parameters)),
    // The caller is responsible for `Row` matching the statement's columns.
    rows: <Row>(sql: string, ...parameters: SqlValue[]) =>
      withMappedErrors(() => prepared(sql).all(...parameters) as Row[]),
    transaction(work) {
      script("BEGIN");
      try {
        work();
        script("COMMIT");
      } finally {
        // SQLite rolls back automatically after some errors.
        if (sqlite.isTransaction) script("ROLLBACK");
      }
    },
    close: () => withMappedErrors(() => sqlite.close()),
  };
}
