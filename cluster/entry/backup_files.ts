/** Packs or unpacks the files of a rootless cluster's backup, as root of a user namespace. */
import { fileJobMain } from "../operations/backup/file_jobs.ts";

if (import.meta.main) Deno.exit(await fileJobMain(JSON.parse(Deno.args[0] ?? "")));
