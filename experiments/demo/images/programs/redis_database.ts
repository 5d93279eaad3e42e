/** The commands of the modelled Redis, which has only strings that do not expire. */
import { NotModelled } from "../not_modelled.ts";
import { failure, type Server } from "../sockets.ts";
import type { HttpResult } from "../types.ts";

export type Reply = string | bigint | null | { readonly status: string } | Error | readonly (string | null)[];

type Command = readonly [fewest: number, most: number, run: (key: string, args: readonly string[]) => Reply];

const ok = { status: "OK" };

export class RedisDatabase implements Server {
  readonly isLocal: boolean;
  readonly #data: Map<string, string>;
  readonly #settings: ReadonlyMap<string, string>;
  readonly #save: () => void;
  readonly #commands = new Map(Object.entries<Command>({
    ping: [0, 1, (_, [text]) => text ?? { status: "PONG" }],
    echo: [1, 1, (text) => text],
    get: [1, 1, (key) => this.#data.get(key) ?? null],
    mget: [1, Infinity, (_, keys) => keys.map((key) => this.#data.get(key) ?? null)],
    set: [2, Infinity, (key, [, value = "", option]) => this.#set(key, value, option)],
    del: [1, Infinity, (_, keys) => BigInt(keys.filter((key) => this.#data.delete(key)).length)],
    exists: [1, Infinity, (_, keys) => BigInt(keys.filter((key) => this.#data.has(key)).length)],
    incr: [1, 1, (key) => this.#add(key, "1")],
    decr: [1, 1, (key) => this.#add(key, "-1")],
    incrby: [2, 2, (key, [, step = ""]) => this.#add(key, step)],
    keys: [1, 1, (pattern) => this.#keys(pattern)],
    dbsize: [0, 0, () => BigInt(this.#data.size)],
    flushall: [
      0,
      1,
      (_, [mode = "sync"]) => /^a?sync$/i.test(mode) ? (this.#data.clear(), ok) : new Error("ERR syntax error"),
    ],
    save: [0, 0, () => (this.#save(), ok)],
    config: [1, Infinity, (_, args) => this.#config(args)],
  }));

  constructor(data: Map<string, string>, settings: ReadonlyMap<string, string>, save: () => void) {
    this.#data = data;
    this.#settings = settings;
    this.#save = save;
    this.isLocal = settings.get("bind")?.startsWith("127.") === true;
  }

  http(): HttpResult {
    return failure("emptyReply");
  }

  /** Returns the function that runs the commands of a new connection. That throws NotModelled. */
  connect(): (words: readonly string[]) => Reply {
    const password = this.#settings.get("requirepass");
    let isAuthenticated = !password;
    return ([word = "", ...args]) => {
      const name = word.toLowerCase();
      if (name === "auth" && args.length === 1) {
        if (!password) {
          return new Error(
            "ERR AUTH <password> called without any password configured for the default user. " +
              "Are you sure your configuration is correct?",
          );
        }
        isAuthenticated ||= args[0] === password;
        return args[0] === password ? ok : new Error("WRONGPASS invalid username-password pair or user is disabled.");
      }
      const command = this.#commands.get(name);
      if (command === undefined) throw new NotModelled(`the command ${word} of Redis`);
      const [fewest, most, run] = command;
      if (args.length < fewest || args.length > most) {
        return new Error(`ERR wrong number of arguments for '${name}' command`);
      }
      if (!isAuthenticated) return new Error("NOAUTH Authentication required.");
      const reply = run(args[0] ?? "", args);
      if (this.#settings.get("appendonly") === "yes") this.#save();
      return reply;
    };
  }

  #set(key: string, value: string, option: string | undefined): Reply {
    if (option !== undefined) throw new NotModelled(`the option ${option} of Redis's SET`);
    this.#data.set(key, value);
    return ok;
  }

  #add(key: string, step: string): Reply {
    const value = this.#data.get(key) ?? "0";
    const fits = (number: bigint) => BigInt.asIntN(64, number) === number;
    if (![value, step].every((each) => /^(0|-?[1-9]\d{0,18})$/.test(each) && fits(BigInt(each)))) {
      return new Error("ERR value is not an integer or out of range");
    }
    const sum = BigInt(value) + BigInt(step);
    if (!fits(sum)) return new Error("ERR increment or decrement would overflow");
    this.#data.set(key, `${sum}`);
    return sum;
  }

  #keys(pattern: string): Reply {
    if (/[?[\\]|\*./.test(pattern)) throw new NotModelled(`the pattern ${pattern} of Redis`);
    return [...this.#data.keys()].filter((key) =>
      pattern.endsWith("*") ? key.startsWith(pattern.slice(0, -1)) : key === pattern
    );
  }

  #config(args: readonly string[]): Reply {
    const name = /^get (\S+)$/.exec(args.join(" ").toLowerCase())?.[1] ?? "";
    const value = this.#settings.get(name);
    if (value === undefined) throw new NotModelled(`the command CONFIG ${args.join(" ")} of Redis`);
    return [name, value];
  }
}
