/** The subprocess that unpacks image layers for the image store. */
import { unpackerMain } from "../../containers/images/mod.ts";
import { createDisk, loadArchives } from "../../platform/deno/mod.ts";

const parts = { disk: createDisk(), archives: await loadArchives() };
await unpackerMain(parts, Deno.stdin.readable, (bytes) => void Deno.stdout.writeSync(bytes));
