/** A model of redis-server: its settings, its start, and the file in which its data outlives it. */
import type { Process } from "../../shell/types.ts";
import { FileError, orFileError } from "../files.ts";
import { NotModelled } from "../not_modelled.ts";
import { resolvePath } from "../storage.ts";
import { RedisDatabase } from "./redis_database.ts";
import type { ProgramSystem } from "./system.ts";

/** The default of each modelled setting, and the values that it may have. */
const knownSettings = new Map<string, readonly [string, RegExp]>([
  ["port", ["6379", /^\d+$/]],
  ["bind", ["* -::*", /^(0\.0\.0\.0|127\.0\.0\.1)$/]],
  ["protected-mode", ["no", /^no$/]],
  ["requirepass", ["", /^[^\s"']*$/]],
  ["dir", ["/data", /^\S+$/]],
  ["appendonly", ["no", /^(yes|no)$/]],
  ["save", ["3600 1 300 100 60 10000", /^$/]],
  ["maxmemory", ["0", /^(0|([2-9]|[1-9]\d+)mb|[1-9]\d*gb)$/i]],
  ["maxmemory-policy", ["noeviction", /^(noeviction|(allkeys|volatile)-(lru|lfu|random))$/]],
]);

/** @throws NotModelled */
function settingsOf(lines: readonly string[], cwd: string): Map<string, string> {
  const settings = new Map([...knownSettings].map(([name, [value]]) => [name, value])).set("dir", cwd);
  for (const line of lines.map((each) => each.trim()).filter((each) => /^[^#]/.test(each))) {
    const [name = "", ...words] = line.split(/\s+/);
    const value = words.join(" ").replace(/^"(.*)"$/, "$1");
    if (words.length === 0 || !knownSettings.get(name)?.[1].test(value)) {
      throw new NotModelled(`the setting "${line}" of Redis`);
    }
    settings.set(name, name === "maxmemory" ? `${parseInt(value) * 2 ** (/gb/i.test(value) ? 30 : 20)}` : value);
  }
  return settings;
}

export async function redisServer(process: Process, system: ProgramSystem): Promise<number> {
  const { files, version } = system;
  const { cwd, host: { platform: { clock } } } = process;
  function log(text: string): void {
    const now = new Date(clock.now());
    process.stdout(`1:M ${now.toUTCString().slice(5, 16)} ${now.toISOString().slice(11, 23)} ${text}\n`);
  }
  const [file = "", ...flags] = process.args.map((word) => ` ${word || '""'}`).join("").split(" --");
  const configPath = resolvePath(cwd, file.trim());
  const config = file === "" ? "" : orFileError(() => files.readText(configPath));
  if (config instanceof FileError) {
    if (config.code === "EISDIR") throw new NotModelled("a directory as the configuration of Redis");
    log(`# Fatal error, can't open config file '${configPath}': ${config.text}`);
    return 1;
  }
  const settings = settingsOf([...config.split("\n"), ...flags], cwd);
  const directory = resolvePath(cwd, settings.get("dir") ?? "");
  if (files.find(directory)?.entries === undefined) throw new NotModelled(`a Redis without its directory ${directory}`);
  const appends = settings.get("appendonly") === "yes";
  const dataPath = `${directory}/${appends ? "appendonly.aof" : "dump.rdb"}`;
  const hasData = files.find(dataPath) !== undefined;
  const data = new Map<string, string>(hasData ? JSON.parse(files.readText(dataPath)) : []);
  function save(): void {
    const result = orFileError(() => files.write(dataPath, JSON.stringify([...data])));
    if (result instanceof FileError) throw new NotModelled(`a Redis that cannot write ${dataPath}`);
  }
  if (appends) save();
  log("* oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo");
  log(`* Redis version=${version}, bits=64, commit=00000000, modified=0, pid=1, just started`);
  const port = Number(settings.get("port"));
  using listener = system.listen(port, new RedisDatabase(data, settings, save));
  if (listener === null) {
    log(`# Warning: Could not create server TCP listening socket *:${port}: bind: Address already in use`);
    log(`# Failed listening on port ${port} (TCP), aborting.`);
    return 1;
  }
  log(`* Running mode=standalone, port=${port}.`);
  log("* Server initialized");
  if (hasData) log(`* DB loaded from ${appends ? "append only file" : "disk"}: 0.000 seconds`);
  log(`* Ready to accept connections${parseFloat(version) >= 7.2 ? " tcp" : ""}`);
  await system.untilTerminated(process);
  log("* User requested shutdown...");
  if (settings.get("save") !== "") {
    save();
    log("* DB saved on disk");
  }
  log("# Redis is now ready to exit, bye bye...");
  return 0;
}
