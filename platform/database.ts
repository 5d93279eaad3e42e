/** A synchronous interface to SQLite, with FTS5 full-text search. Every call may throw a `DiskError`. */

export type SqlValue = string | number | bigint | null;

export interface Database {
  /** Runs several statements without parameters. */
  script(sql: string): void;
  /** Runs one statement. Prepared statements are cached without limit, so `sql` must be a constant. */
  run(sql: string, ...parameters: SqlValue[]): void;
  /** Like `run`, but returns the rows, keyed by column name. Integer results must be safe integers. */
  rows<Row extends Record<string, SqlValue>>(sql: string, ...parameters: SqlValue[]): Row[];
  /** Runs `work` atomically. The changes are durable when the call returns. */
  transaction(work: () => void): void;
  close(): void;
}

/** Opens or creates a database. This process has exclusive use of the file and of `PATH-wal` until it is closed. */
export type OpenDatabase = (path: string) => Database;
