/** SQLite, with its full-text search FTS5. Synchronous, as SQLite is. Every call may throw a `DiskError`. */

export type SqlValue = string | number | bigint | null;

export interface Database {
  /** Several statements without parameters. */
  script(sql: string): void;
  /** One statement. It stays prepared, so `sql` is one of a few constant texts. */
  run(sql: string, ...parameters: SqlValue[]): void;
  /** The same, with its result by the names of its columns. Integers must be safe ones. */
  rows<Row extends Record<string, SqlValue>>(sql: string, ...parameters: SqlValue[]): Row[];
  /** All of `work` or nothing. When it returns, that is on the disk. */
  transaction(work: () => void): void;
  close(): void;
}

/** Makes the file when it is missing. It is this process's alone until closed, and so is `PATH-wal` beside it. */
export type OpenDatabase = (path: string) => Database;
